package io.distributedlock.faults;

import static org.awaitility.Awaitility.await;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LeaderElectionAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.election.LeaderElection;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The process of {@link ExitingJobTests}. */
@SuppressWarnings("SystemOut") // the test reads the output
@EnableScheduling
@ImportAutoConfiguration({LockAutoConfiguration.class, RedisLockAutoConfiguration.class})
@Import(ExitingJobProcess.Job.class)
class ExitingJobProcess {

    static class Job {

        @Scheduled(cron = "* * * * * *")
        @ScheduledLock(name = "exiting-job", takeOver = true)
        @SuppressWarnings("SystemExitOutsideMain") // the subject of the test
        public void run() {
            System.out.println("EXITS");
            System.exit(0);
        }
    }

    /** Another process, in which the leader's work exits. */
    @ImportAutoConfiguration({
        LockAutoConfiguration.class,
        RedisLockAutoConfiguration.class,
        LeaderElectionAutoConfiguration.class
    })
    static class Leader {

        public static void main(String[] arguments) {
            SpringApplication application = new SpringApplication(Leader.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            LeaderElection election = application.run(arguments).getBean(LeaderElection.class);
            await().forever().until(() -> election.isLeader("billing"));
            election.runIfLeader("billing", new Job()::run);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(ExitingJobProcess.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(arguments);
    }
}
