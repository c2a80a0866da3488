package org.pgwatchdog.database.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The values are those of `xlog_internal.h` in PostgreSQL 15, 18 and 19.
final class WalPageFlagsTest {
    @ParameterizedTest
    @CsvSource({
        "0xD110, 4, false",
        "0xD110, 12, true",
        "0xD118, 5, false",
        "0xD118, 8, true",
        "0xD120, 1, false",
        "0xD120, 4, true"
    })
    void theFlagOfAnAbandonedRecordDependsOnTheRelease(int magic, short flags, boolean abandons) {
        ByteBuffer header = ByteBuffer.allocate(24).putShort((short) magic).putShort(flags);

        assertThat(new WalPages.Page(0, 24, header).abandonsRecord()).isEqualTo(abandons);
    }
}
