import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { relative } from 'node:path'
import type { TestProject } from 'vitest/node'
import { isTypeScript, textOf } from '../../repo/files.ts'
import { importsOf } from '../../repo/import-graph.ts'
import { inRepo } from '../paths.ts'

/** What test files need beyond the product, as their own text and that of their helpers says. */

const isHelper = (path: string) => /^tests\/|\/testing[/.]/.test(path) && isTypeScript(path) && existsSync(inRepo(path))

const helpers = new Map<string, string[]>()

function helpersOf(path: string): string[] {
  const found =
    helpers.get(path) ?? importsOf(path).flatMap(({ to, typeOnly }) => (!typeOnly && isHelper(to) ? to : []))
  helpers.set(path, found)
  return found
}

/** Whether a test file, or a helper that it imports directly or indirectly, contains `pattern`. */
export function uses(file: string, pattern: RegExp): boolean {
  const reached = new Set([file])
  // A set also visits what is added during the loop.
  for (const path of reached) {
    if (pattern.test(textOf(path))) return true
    for (const helper of helpersOf(path)) reached.add(helper)
  }
  return false
}

export const needsS3Server = (file: string) => uses(file, /await startS3Server\(/)
export const needsVsphereSimulator = (file: string) => uses(file, /await startVspherePeer\(/)
export const needsAutomationTools = (file: string) => uses(file, /await fetchAutomationTools\(/)
export const needsClientTools = (file: string) => uses(file, /await fetchClientTools\(/)

/** Debian has neither an S3 server with Object Lock nor OpenTofu, so these come from conda-forge. */
export const needsMicromamba = (file: string) =>
  needsS3Server(file) || needsAutomationTools(file) || needsClientTools(file)

export const hasMicromamba = () => spawnSync('micromamba', ['--version']).status === 0

export const micromambaNotice = (files: readonly string[]) =>
  `These tests need programs from conda-forge; install micromamba to run them: ${files.join(', ')}`

/** For a global setup: the files that Vitest is about to run. */
export const selectedFiles = ({ vitest }: TestProject) =>
  vitest.state.getPaths().map(path => relative(inRepo('.'), path))

/** The global setup of all projects: a missing program ends the run before its first test, not in the middle. */
export function setup(project: TestProject): void {
  if (hasMicromamba()) return
  const files = selectedFiles(project).filter(needsMicromamba)
  if (files.length > 0) throw new Error(micromambaNotice(files))
}
