package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HolderInfoTests {

    private static final String TRACEPARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @Test
    void encodingPreservesAllFields() {
        HolderInfo info = new HolderInfo(
                "shop & co", "host:1", "exec 7", Map.of("a=b", "holder-1", "traceparent", "holder-2"), TRACEPARENT);
        assertThat(info.encoded()).isASCII().doesNotContain(" ");
        assertThat(HolderInfo.decoded(info.encoded())).isEqualTo(info);
    }

    @Test
    void callWithoutATraceIsWrittenAsBeforeTracesWereStored() {
        HolderInfo info = new HolderInfo("shop", "host:1", "exec-7");
        assertThat(info.encoded()).isEqualTo("shop&host%3A1&exec-7");
        assertThat(HolderInfo.decoded("shop&host%3A1&exec-7")).isEqualTo(info);
    }

    @Test
    void traceTakesLittleRoomInTheStore() {
        HolderInfo info = new HolderInfo("shop", "host:1", "exec-7", Map.of(), TRACEPARENT);
        assertThat(info.encoded()).hasSize("shop&host%3A1&exec-7".length() + 57);
    }
}
