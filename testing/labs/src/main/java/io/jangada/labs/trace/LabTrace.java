package io.jangada.labs.trace;

/** Receives the events of a run. Thread-safe. */
public interface LabTrace {

    /** A trace that ignores all events. */
    LabTrace NONE = new LabTrace() {
        @Override
        public boolean isOn() {
            return false;
        }

        @Override
        public void record(TraceEvent event) {
            // This trace ignores all events.
        }
    };

    /** Returns whether events are recorded. If not, the caller need not create them. */
    boolean isOn();

    /** Records an event. Events may arrive out of order. */
    void record(TraceEvent event);
}
