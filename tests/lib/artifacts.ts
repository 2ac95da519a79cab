import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RunnerTestSuite } from 'vitest'
import { inRepo } from './paths.ts'

/** Directory for screenshots, logs and journals of failed tests. In the rotation, each file has its own. */
export function artifactPath(name: string): string {
  const directory = join(inRepo('build/test-artifacts'), process.env.TEST_ARTIFACTS ?? '')
  mkdirSync(directory, { recursive: true })
  return join(directory, name.replaceAll(/[^A-Za-z0-9._-]+/g, '-'))
}

/** Writes an artifact and returns its path. */
export function saveArtifact(name: string, content: string | Uint8Array): string {
  const path = artifactPath(name)
  writeFileSync(path, content)
  return path
}

/** Whether artifacts of a suite are worth keeping. */
export const hasFailed = ({ tasks, result }: RunnerTestSuite): boolean =>
  result?.state === 'fail' ||
  tasks.some(task => (task.type === 'suite' ? hasFailed(task) : task.result?.state === 'fail'))
