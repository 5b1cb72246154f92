/**
 * Applications keep their locks exclusive, and their jobs complete, while their processes are killed, paused, starved
 * or upgraded, and while their store or its proxy fails.
 *
 * <p>Most tests start real JVMs, whose main classes end in {@code Process}. The job storm kills, pauses, disconnects
 * and replaces four instances with skewed clocks, on Redis, PostgreSQL and ZooKeeper. A job with checkpoints must skip
 * no work, and its fenced transactions must never overlap. The system property {@code job.seconds} sets its length.
 *
 * <p>Behind Pgpool-II and on Galera, connections are forgotten, a session or node stalls, or a node is killed. The
 * application must still connect, commit and have its whole pool.
 */
package io.distributedlock.faults;
