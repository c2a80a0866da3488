package org.pgwatchdog.vip.linux;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// One netlink message (`linux/netlink.h`, `linux/rtnetlink.h`, `linux/sock_diag.h`): header of
/// 16 bytes, then the body. All numbers in the host's byte order.
///
/// @param type `NLMSG_*`, `RTM_*` or `SOCK_*`
/// @param flags `NLM_F_*`
/// @param sequence the requester's number
/// @param body what follows the header
@SuppressWarnings("ArrayRecordComponent") // Never compared; lives for one request.
record NetlinkMessage(int type, int flags, int sequence, byte[] body) {
    static final int HEADER_BYTES = 16;
    static final int NOTHING = 1;
    static final int ERROR = 2;
    static final int DONE = 3;
    static final int NEW_LINK = 16;
    static final int GET_LINK = 18;
    static final int SET_LINK = 19;
    static final int NEW_ADDRESS = 20;
    static final int DELETE_ADDRESS = 21;
    static final int GET_ADDRESS = 22;

    /// Types for the list of sockets, a separate protocol: their numbers overlap with those above.
    static final int SOCKETS_BY_FAMILY = 20;

    static final int DESTROY_SOCKET = 21;

    static final int REQUEST = 0x1;
    static final int ACK = 0x4;
    static final int DUMP = 0x300;
    static final int DUMP_INTERRUPTED = 0x10;
    static final int REPLACE = 0x100;
    static final int EXCLUSIVE = 0x200;
    static final int CREATE = 0x400;

    /// The flag of an attribute that contains others (`NLA_F_NESTED`).
    static final int NESTED = 0x8000;

    private static final int ATTRIBUTE_HEADER_BYTES = 4;

    byte[] encoded() {
        ByteBuffer out = buffer(HEADER_BYTES + body.length);
        out.putInt(HEADER_BYTES + body.length);
        out.putShort((short) type).putShort((short) flags).putInt(sequence).putInt(0);
        return bytes(out.put(body));
    }

    /// The messages of one datagram. If it ends within a message, only the messages before that are returned; the
    /// kernel does not send such datagrams.
    static List<NetlinkMessage> decode(byte[] datagram, int length) {
        ByteBuffer in = ByteBuffer.wrap(datagram, 0, length).order(ByteOrder.nativeOrder());
        var messages = new ArrayList<NetlinkMessage>();
        while (in.remaining() >= HEADER_BYTES) {
            int start = in.position();
            int size = in.getInt();
            if (size < HEADER_BYTES || size > length - start) {
                break;
            }
            int type = Short.toUnsignedInt(in.getShort());
            int flags = Short.toUnsignedInt(in.getShort());
            int sequence = in.getInt();
            in.getInt();
            byte[] body = new byte[size - HEADER_BYTES];
            in.get(body);
            messages.add(new NetlinkMessage(type, flags, sequence, body));
            in.position(Math.min(length, start + aligned(size)));
        }
        return messages;
    }

    /// The value of the first attribute of this type, after the fixed part of the body.
    Optional<byte[]> attribute(int fixedBytes, int wanted) {
        List<byte[]> values = values(body, fixedBytes, wanted);
        return values.isEmpty() ? Optional.empty() : Optional.of(values.getFirst());
    }

    /// A text attribute, which ends with a NUL.
    Optional<String> text(int fixedBytes, int wanted) {
        return attribute(fixedBytes, wanted).map(NetlinkMessage::textOf);
    }

    /// All text attributes of this type within a nested attribute.
    static List<String> texts(byte[] nested, int wanted) {
        return values(nested, 0, wanted).stream().map(NetlinkMessage::textOf).toList();
    }

    private static String textOf(byte[] value) {
        return new String(value, StandardCharsets.UTF_8).replaceAll("\0+$", "");
    }

    /// The values of the attributes of this type, up to the first attribute that is cut off.
    private static List<byte[]> values(byte[] bytes, int from, int wanted) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        var values = new ArrayList<byte[]>();
        int start = from;
        while (bytes.length - start >= ATTRIBUTE_HEADER_BYTES) {
            int size = Short.toUnsignedInt(in.getShort(start));
            int type = Short.toUnsignedInt(in.getShort(start + Short.BYTES));
            if (size < ATTRIBUTE_HEADER_BYTES || size > bytes.length - start) {
                break;
            }
            if (type == wanted) {
                values.add(Arrays.copyOfRange(bytes, start + ATTRIBUTE_HEADER_BYTES, start + size));
            }
            start += aligned(size);
        }
        return values;
    }

    /// The error number if the kernel has refused a request with this message, otherwise 0.
    int errno() {
        return type == ERROR && body.length >= Integer.BYTES ? -reader().getInt() : 0;
    }

    /// @param what the request, for the error message
    void throwIfRefused(String what) throws SystemCallException {
        if (errno() != 0) {
            throw new SystemCallException(what, errno());
        }
    }

    ByteBuffer reader() {
        return ByteBuffer.wrap(body).order(ByteOrder.nativeOrder());
    }

    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
    }

    /// All bytes of a buffer made by [#buffer(int)].
    @SuppressWarnings("ByteBufferBackingArray") // The array begins at offset 0.
    static byte[] bytes(ByteBuffer complete) {
        return complete.array();
    }

    static void putAttribute(ByteArrayOutputStream out, int type, byte[] value) {
        int size = ATTRIBUTE_HEADER_BYTES + value.length;
        ByteBuffer attribute = buffer(aligned(size));
        attribute.putShort((short) size).putShort((short) type).put(value);
        out.writeBytes(bytes(attribute));
    }

    private static int aligned(int size) {
        return (size + 3) & ~3;
    }
}
