// Package cause is the catalog of the reasons why applications have trouble with Kafka.
// Logs, captures and running clusters show different symptoms of the same causes, so all
// commands and the web reference take their explanations and remedies from here.
//
// A [Cause] has an id, a title, a meaning, a remedy and a next step. Its texts name the
// settings of the client [Library] that has the problem.
//
// # Data
//
// All files data/causes*.txt contain entries of this form:
//
//	ID
//	  title: a few words, without a full stop
//	  meaning: what happens, and the situations in which it does, the most frequent first
//	  remedy: what to change
//	  remedy LIBRARY...: replaces the remedy for these libraries
//	  next: a command that shows more; ADDR, GROUP and TOPIC stand for their values
//	  shows: what the command prints, continuing "It shows"
//	  errors: the names of the Kafka errors of which this is the usual cause
//	  follows: the ids of the causes of which this one can be an effect
//	  harmless: yes, if this is part of normal operation unless it persists
//
// The first three are required. A line with a deeper indentation continues the one before.
//
// Texts mark a setting of a client with braces and its name in Java: {linger.ms} or
// {enable.idempotence=true}. data/settings.txt translates them. If a library lacks a
// setting, sentences of the remedy that name it are left out. Settings of brokers and
// topics are not marked. data/libraries.txt lists the names by which libraries identify
// themselves.
//
// A [Catalog] parses the files on first use. The package does not detect causes.
package cause
