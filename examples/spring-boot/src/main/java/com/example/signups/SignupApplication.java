package com.example.signups;

import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.config.TopicBuilder;

@SpringBootApplication
public class SignupApplication {
  public static void main(String[] args) {
    SpringApplication.run(SignupApplication.class, args);
  }

  /** Spring creates this topic at startup, with the cluster's default replication factor. */
  @Bean
  NewTopic signups() {
    return TopicBuilder.name(Signup.TOPIC).partitions(3).build();
  }
}
