package io.jangada.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class InstanceReportTest {
    private final InstanceReport report =
            ReportText.parse("a list=abc remove=d cluster=2 state=3 group=7 voters=abC leader=b term=4");
    private final byte[] bytes = report.encode();

    private static byte[] withChecksum(byte[] changed) {
        CRC32C crc = new CRC32C();
        crc.update(changed, Integer.BYTES, changed.length - Integer.BYTES);
        return ByteBuffer.wrap(changed).putInt((int) crc.getValue()).array();
    }

    @Test
    void aLaterVersionMayAddBytes() {
        assertThat(InstanceReport.decode(bytes)).isEqualTo(report);
        InstanceReport withTerm = ReportText.parse("a lastTerm=3");
        assertThat(InstanceReport.decode(withTerm.encode())).isEqualTo(withTerm);
        assertThat(InstanceReport.decode(withChecksum(Arrays.copyOf(bytes, bytes.length + 9))))
                .isEqualTo(report);
    }

    @Test
    void aTruncatedReportIsRejected() {
        for (int length = 0; length < bytes.length - 17; length++) {
            byte[] part = Arrays.copyOf(bytes, length);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> InstanceReport.decode(part.length < Integer.BYTES ? part : withChecksum(part)));
        }
    }

    @Test
    void aChangedBitIsRejectedAndCausesNoOtherErrorWithAValidChecksum() {
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            byte[] changed = bytes.clone();
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThatIllegalArgumentException().isThrownBy(() -> InstanceReport.decode(changed));
            Throwable failure = catchThrowable(() -> InstanceReport.decode(withChecksum(changed)));
            assertThat(failure == null || failure instanceof IllegalArgumentException)
                    .as("bit %d: %s", bit, failure)
                    .isTrue();
        }
    }
}
