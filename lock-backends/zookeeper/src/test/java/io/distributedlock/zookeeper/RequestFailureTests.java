package io.distributedlock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RequestFailureTests {

    @ParameterizedTest
    @CsvSource({
        "EPHEMERALONLOCALSESSION, localSessionsUpgradingEnabled=true",
        "NOCHILDRENFOREPHEMERALS, lock.zookeeper.root",
        "NOAUTH, setAcl",
        "INVALIDACL, ACLProvider",
        "AUTHFAILED, credentials",
        "NOTREADONLY, majority",
        "QUOTAEXCEEDED, setquota",
        "UNIMPLEMENTED, 3.5"
    })
    void aPermanentFailureNamesTheFix(Code code, String fix) {
        assertThat(new RequestFailure(code, "/locks/shop")).hasMessageContainingAll("/locks/shop", fix);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTIONLOSS", "OPERATIONTIMEOUT", "REQUESTTIMEOUT", "SESSIONEXPIRED", "NOTREADONLY"})
    void anEnsembleThatCannotBeReachedIsAnOutage(Code code) {
        assertThat(RequestFailure.isOutage(new RequestFailure(code, "/locks"))).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "NOAUTH",
                "AUTHFAILED",
                "SESSIONCLOSEDREQUIRESASLAUTH",
                "INVALIDACL",
                "QUOTAEXCEEDED",
                "THROTTLEDOP",
                "UNIMPLEMENTED",
                "EPHEMERALONLOCALSESSION",
                "NOCHILDRENFOREPHEMERALS"
            })
    void aRejectionIsNoOutage(Code code) {
        assertThat(RequestFailure.isOutage(new RequestFailure(code, "/locks"))).isFalse();
    }
}
