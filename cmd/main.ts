#!/usr/bin/env node
/**
 * The entry point of the `martillo` command. An older Node must be able to parse it, so it imports the program only after
 * the check of Node's version.
 */
import './require-node.mjs'

void import('./program.ts').then(({ runProgram }) => runProgram())
