package io.jangada.spring;

import java.time.Instant;
import java.util.Map;

/** The jobs of ShedLock that wait after a restore. This type can be loaded without ShedLock. */
interface SkippedJobs {
    /** Returns the jobs whose latest run was skipped, with the end of their wait in the time of the group. */
    Map<String, Instant> skippedUntil();
}
