package io.ottla.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimestampsTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      // ISO 8601 and date -I, -Ihours, -Iseconds, -Ins, --rfc-3339; a plus that became a blank
      "2026-12-08T05:49:07Z                | 2026-12-08T05:49:07Z",
      "2026-12-08T05:49:07.123456789Z      | 2026-12-08T05:49:07.123Z",
      "2026-12-08T06:49:07+01:00           | 2026-12-08T05:49:07Z",
      "2026-12-08T06:49:07 01:00           | 2026-12-08T05:49:07Z",
      "2026-12-08T06:49:07+0100            | 2026-12-08T05:49:07Z",
      "2026-12-08T06:49:07 0100            | 2026-12-08T05:49:07Z",
      "2026-12-08T02:19:07-03:30           | 2026-12-08T05:49:07Z",
      "2026-12-08T06+01                    | 2026-12-08T05:00:00Z",
      "2026-12-08T05:49:07,5+00:00         | 2026-12-08T05:49:07.5Z",
      "2026-12-08 05:49:07+00:00           | 2026-12-08T05:49:07Z",
      "2026-12-08                          | 2026-12-08T00:00:00Z",
      "20261208T054907Z                    | 2026-12-08T05:49:07Z",
      "2026-12-08t05:49z                   | 2026-12-08T05:49:00Z",
      "2026-12-08T06:49:07+01:00[Europe/Berlin] | 2026-12-08T05:49:07Z",
      // date, date -R, ctime, mail, HTTP
      "Tue Dec  8 05:49:07 UTC 2026        | 2026-12-08T05:49:07Z",
      "Tue Dec  8 05:49:07 2026            | 2026-12-08T05:49:07Z",
      "Tue 08 Dec 2026 05:49:07 PM UTC     | 2026-12-08T17:49:07Z",
      "Tue, 08 Dec 2026 06:49:07 +0100     | 2026-12-08T05:49:07Z",
      "Tue, 08 Dec 2026 06:49:07  0100     | 2026-12-08T05:49:07Z",
      "Tue, 08 Dec 2026 05:49:07 GMT       | 2026-12-08T05:49:07Z",
      // JavaScript and Python
      "Tue Dec 08 2026 06:49:07 GMT+0100 (Central European Standard Time) | 2026-12-08T05:49:07Z",
      "Tue Dec 08 2026 06:49:07 GMT 0100 (CET) | 2026-12-08T05:49:07Z",
      "Tue Dec 08 2026                     | 2026-12-08T00:00:00Z",
      "2026-12-08 05:49:07.123456          | 2026-12-08T05:49:07.123Z",
      "1796708947.25                       | 2026-12-08T05:49:07.25Z",
      // spreadsheets
      "8.12.2026 05:49                     | 2026-12-08T05:49:00Z",
      "2026/12/08 12:05 AM                 | 2026-12-08T00:05:00Z",
      "08-Dec-2026                         | 2026-12-08T00:00:00Z",
      "December 8, 2026 5:49 am            | 2026-12-08T05:49:00Z",
      // milliseconds
      "1796708947123                       | 2026-12-08T05:49:07.123Z",
      "1796708947123.0                     | 2026-12-08T05:49:07.123Z",
      "0                                   | 1970-01-01T00:00:00Z",
      "5000                                | 1970-01-01T00:00:05Z"})
  void aTimeIsUnderstoodAsPeopleAndProgramsWriteIt(String text, Instant time) {
    assertThat(Instant.ofEpochMilli(Timestamps.parse(text))).isEqualTo(time);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "1796708947          | write 1796708947000, or 1970-01-21T19:05:08.947Z",
      "1796708947123456    | too large for milliseconds",
      "20261208            | write 2026-12-08 for the date",
      "20261208054907      | write 2026-12-08 for the date",
      "12/08/2026          | write the year first",
      "8/12/26 05:49       | write the year first",
      "2026-02-30          | no such time",
      "2026-12-08T25:00Z   | no such time",
      "2026-12-08 13:00 pm | no such time",
      "1969-12-31T23:59:59Z | before 1970",
      "-1                  | before 1970",
      "99999999999999999999 | such as 2026-12-31T23:59:59Z",
      "yesterday           | such as 2026-12-31T23:59:59Z",
      "''                  | such as 2026-12-31T23:59:59Z",
      "2026-12-08T05:49:07 IST | such as 2026-12-31T23:59:59Z"})
  void whatCouldBeTwoTimesIsRefusedWithTheWayOut(String text, String message) {
    assertThatThrownBy(() -> Timestamps.parse(text)).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }
}
