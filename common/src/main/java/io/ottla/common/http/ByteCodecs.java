package io.ottla.common.http;

import java.util.List;
import org.springframework.core.codec.ByteArrayEncoder;
import org.springframework.core.codec.DataBufferDecoder;
import org.springframework.http.codec.DecoderHttpMessageReader;
import org.springframework.http.codec.EncoderHttpMessageWriter;
import org.springframework.http.codec.HttpMessageReader;
import org.springframework.http.codec.HttpMessageWriter;
import org.springframework.web.reactive.function.client.ExchangeStrategies;

/**
 * The codecs for requests between nodes, whose bodies are plain bytes. Spring's default codecs would initialize every
 * format library on the class path at start-up, including Protobuf.
 */
final class ByteCodecs implements ExchangeStrategies {
  private final List<HttpMessageReader<?>> readers = List.of(new DecoderHttpMessageReader<>(new DataBufferDecoder()));
  private final List<HttpMessageWriter<?>> writers = List.of(new EncoderHttpMessageWriter<>(new ByteArrayEncoder()));

  @Override
  public List<HttpMessageReader<?>> messageReaders() {
    return readers;
  }

  @Override
  public List<HttpMessageWriter<?>> messageWriters() {
    return writers;
  }
}
