package io.ottla.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class ChartTest {
  private static String svg(double ratio) {
    return Chart.svg(List.of(new Chart.Bar("a < b & c", ratio)));
  }

  @Test
  void halfAndDoubleExtendEquallyFarFromTheAxis() {
    assertThat(svg(2)).contains("class='ahead' d='M620 65H700L700 71");
    assertThat(svg(0.5)).contains("class='behind' d='M620 65H540L540 71");
  }

  @Test
  void aRatioBeyondTheScaleEndsInAnArrowheadAndKeepsItsValue() {
    assertThat(svg(27)).contains("H780L788 71", ">27.0<");
    assertThat(svg(0)).contains("H460L452 71", ">0.00<");
  }

  @Test
  void theChartIsWellFormedAndContainsItsLabels() throws Exception {
    assertThat(DocumentBuilderFactory.newInstance().newDocumentBuilder()
        .parse(new InputSource(new StringReader(svg(1)))).getDocumentElement().getTextContent()).contains("a < b & c");
  }
}
