package io.distributedlock.faults;

import io.distributedlock.testserver.Galera;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application on three Galera nodes survives each fault that it would survive without locks. */
@Tag("topologies")
class GaleraTests {

    private static String url(String mode, int... ports) {
        return "jdbc:mariadb:%s://127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s/test?user=root"
                .formatted(mode, ports[0], ports[1], ports[2]);
    }

    @ParameterizedTest
    @Tag("nightly") // a stalled node is the harder case
    @ValueSource(strings = {"loadbalance", "sequential"})
    void nodeCrashes(String mode) throws Exception {
        try (Galera galera = new Galera();
                BusyShop shop = new BusyShop(url(mode, galera.port(0), galera.port(1), galera.port(2)))) {
            galera.send(Signal.KILL, 0);

            shop.assertSurvives();
        }
    }

    /** Like a machine that has lost its power, a paused node neither replies nor refuses connections. */
    @ParameterizedTest
    @ValueSource(strings = {"loadbalance", "sequential"})
    void nodeStalls(String mode) throws Exception {
        try (Galera galera = new Galera();
                BusyShop shop = new BusyShop(url(mode, galera.port(0), galera.port(1), galera.port(2)))) {
            shop.awaitDueRenewal();
            galera.send(Signal.STOP, 0);

            shop.assertSurvivesAStalledHost();
        }
    }

    @Test
    void firewallForgetsTheConnections() throws Exception {
        try (Galera galera = new Galera();
                TcpProxy first = new TcpProxy(galera.port(0));
                TcpProxy second = new TcpProxy(galera.port(1));
                TcpProxy third = new TcpProxy(galera.port(2));
                BusyShop shop = new BusyShop(url("loadbalance", first.port(), second.port(), third.port()))) {
            first.silence();
            second.silence();
            third.silence();

            shop.assertSurvives();
        }
    }
}
