package com.example.signups;

import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotBlank;

/** The body of a request, and the value of a record. */
record Signup(@NotBlank @Email String email) {
  static final String TOPIC = "signups";
}
