import { expect, test } from 'vitest'
import { userDataProblem } from './user-data.parse.ts'

test.each([
  ['', 'nothing'],
  ['#cloud-config\n', 'only the usual first line'],
  ['#cloud-config\npackages: [nginx]\n', 'with the usual first line'],
  ['runcmd:\n  - echo hello\nusers: []\n', 'without it'],
  ['#!/bin/sh\necho: [\n', 'a script'],
])('%j is taken: %s', text => expect(userDataProblem(text)).toBeUndefined())

test.each([
  ['#cloud-config\npackages:\n  - a\n - b\n', /^Line [34]: /],
  ['packages:\n\t- a\n', /^Line 2: /],
  ['a: "1\nb: 2', /^Line [12]: /],
  ['#cloud-config\n\n- nginx\n', /^Line 3: begin with a key/],
  ['just words', /^Line 1: begin with a key/],
  ['hostname: a\npackages: nginx\n', /^Line 2: "packages" has to be a list/],
  ['hostname: a\nhostname: b\n', /^Line 2: /],
  ['## template: jinja\n#cloud-config\n', /^Line 1: .* is not supported/],
  ['#include\nhttps://example.org', /^Line 1: "#include" is not supported/],
])('the problem of %j is reported with its line', (text, problem) => expect(userDataProblem(text)).toMatch(problem))
