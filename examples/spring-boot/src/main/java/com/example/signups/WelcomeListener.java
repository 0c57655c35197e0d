package com.example.signups;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

@Component
class WelcomeListener {
  private static final Logger LOG = LoggerFactory.getLogger(WelcomeListener.class);

  /** Spring commits the record's offset only after this method has returned. */
  @KafkaListener(topics = Signup.TOPIC)
  void welcome(Signup signup) {
    LOG.info("Welcome, {}", signup.email());
  }
}
