package com.example.signups;

import jakarta.validation.Valid;
import org.springframework.http.HttpStatus;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
class SignupController {
  private final KafkaTemplate<String, Signup> kafka;

  SignupController(KafkaTemplate<String, Signup> kafka) {
    this.kafka = kafka;
  }

  /** Waits for the brokers' acknowledgement, so that an accepted signup survives a crash of this service. */
  @PostMapping("/signups")
  @ResponseStatus(HttpStatus.ACCEPTED)
  void signUp(@Valid @RequestBody Signup signup) {
    kafka.send(Signup.TOPIC, signup.email(), signup).join();
  }
}
