package org.pgwatchdog.awsstandin.control;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.pgwatchdog.awsstandin.http.HttpFront;

/// The endpoints of a stand-in by name: its HTTP listeners, and the gates of its forwarder. Thread-safe.
public final class Listeners implements AutoCloseable {
    private final SortedMap<String, HttpFront> fronts = new ConcurrentSkipListMap<>();
    private final Map<String, URI> gates = new ConcurrentHashMap<>();

    /// Starts an HTTP listener.
    public void open(String name, InetSocketAddress address, HttpFront.Handler handler) {
        fronts.put(name, new HttpFront(name, address, handler));
    }

    /// Adds an open gate of the forwarder to [#endpoints].
    public void addGate(String name, InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        gates.put(name, URI.create("tcp://" + host + ":" + address.getPort()));
    }

    public SortedMap<String, URI> endpoints() {
        SortedMap<String, URI> all = new TreeMap<>(gates);
        fronts.keySet().forEach(name -> all.put(name, endpoint(name)));
        return Collections.unmodifiableSortedMap(all);
    }

    public URI endpoint(String name) {
        return URI.create(named(name).url());
    }

    /// The HTTP listener with this name.
    ///
    /// @throws IllegalArgumentException if no HTTP listener has this name
    public HttpFront named(String name) {
        HttpFront front = fronts.get(name);
        if (front == null) {
            throw new IllegalArgumentException(
                    "no listener " + name + "; there are " + fronts.keySet());
        }
        return front;
    }

    @Override
    public void close() {
        fronts.values().forEach(HttpFront::close);
    }
}
