package io.jangada.testkit.lab.trace;

/** Receives the events of a run. Thread-safe. */
public interface Trace {

    /** A trace that ignores all events. */
    Trace NONE = new Trace() {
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
