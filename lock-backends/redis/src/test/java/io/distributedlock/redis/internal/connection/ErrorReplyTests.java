package io.distributedlock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisCommandExecutionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorReplyTests {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "LOADING Redis is loading the dataset in memory | LOADING",
                "TRYAGAIN Multiple keys request during rehashing of slot | SLOT_MIGRATING",
                "CLUSTERDOWN The cluster is down | SLOT_UNASSIGNED",
                "ERR Error running script (call to f_0): @user_script:38: -OOM command not allowed | OUT_OF_MEMORY",
                "ERR ACL failure in script: User locks has no permissions to run the 'set' command | NO_PERMISSION",
                "ERR user_script:12: {shop:BUSY} has a value that is not a lock |",
                "ERR user_script:12: {shop:a: -BUSY} has a value that is not a lock |",
                // All versions, outside a script
                "OOM command not allowed when used memory > 'maxmemory'. | OUT_OF_MEMORY",
                "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'. | READ_ONLY",
                "NOAUTH Authentication required. | WRONG_PASSWORD",
                "WRONGPASS invalid username-password pair or user is disabled. | WRONG_PASSWORD",
                "ERR max number of clients reached | TOO_MANY_CLIENTS",
                "ERR max number of clients + cluster connections reached | TOO_MANY_CLIENTS",
                "CROSSSLOT Keys in request don't hash to the same slot | CROSS_SLOT",
                "CLUSTERDOWN Hash slot not served | SLOT_UNASSIGNED",
                // Redis 6.2: redis.call
                "ERR Error running script (call to f_0): @user_script:1: @user_script: 1: -OOM command not allowed when used memory > 'maxmemory'. | OUT_OF_MEMORY",
                "ERR Error running script (call to f_0): @user_script:1: @user_script: 1: -NOREPLICAS Not enough good replicas to write. | TOO_FEW_REPLICAS",
                "ERR Error running script (call to f_0): @user_script:1: @user_script: 1: -MISCONF Redis is configured to save RDB snapshots | CANNOT_SAVE",
                "ERR Error running script (call to f_0): @user_script:1: @user_script: 1: -READONLY You can't write against a read only replica. | READ_ONLY",
                "ERR Error running script (call to f_0): @user_script:1: @user_script: 1: The user executing the script can't run this command or subcommand | NO_PERMISSION",
                "ERR Error running script (call to f_0): @user_script:1: @user_script: 1: The user executing the script can't publish to the channel mentioned in the command | NO_PERMISSION",
                // Redis 6.2: redis.pcall, and a request in a batch
                "@user_script: 1: -OOM command not allowed when used memory > 'maxmemory'. | OUT_OF_MEMORY",
                "@user_script: 1: The user executing the script can't run this command or subcommand | NO_PERMISSION",
                "ERR @user_script: 1: -READONLY You can't write against a read only replica. | READ_ONLY",
                "ERR @user_script: 1: The user executing the script can't run this command or subcommand | NO_PERMISSION",
                // Redis 7.0
                "NOPERM this user has no permissions to run the 'set' command | NO_PERMISSION",
                "ERR The user executing the script can't run this command or subcommand script: 0, on @user_script:1. | NO_PERMISSION",
                "READONLY You can't write against a read only replica. script: 0, on @user_script:1. | READ_ONLY",
                "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE. | BUSY",
                // Redis 8 and Valkey 9
                "NOPERM No permissions to access a key | NO_PERMISSION",
                "ERR ACL failure in script: No permissions to access a channel script: 0, on @user_script:1. | NO_PERMISSION",
                "NOREPLICAS Not enough good replicas to write. script: on @user_script:1. | TOO_FEW_REPLICAS",
                "MISCONF Valkey is configured to save RDB snapshots | CANNOT_SAVE",
                "BUSY Valkey is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE. | BUSY",
            })
    void anErrorReplyIsKnownByItsCode(String reply, ErrorReply expected) {
        assertThat(ErrorReply.of(new RedisCommandExecutionException(reply))).isEqualTo(expected);
    }
}
