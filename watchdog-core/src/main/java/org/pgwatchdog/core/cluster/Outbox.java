package org.pgwatchdog.core.cluster;

import java.util.ArrayList;
import java.util.List;
import org.pgwatchdog.core.common.Effects;
import org.pgwatchdog.core.effect.Effect;

/// The effects of the current step, in order of execution.
public final class Outbox implements Effects {
    private List<Effect> effects = new ArrayList<>();

    @Override
    public void add(Effect effect) {
        effects.add(effect);
    }

    /// Returns the collected effects and starts an empty list.
    public List<Effect> take() {
        if (effects.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = List.copyOf(effects);
        effects = new ArrayList<>();
        return taken;
    }
}
