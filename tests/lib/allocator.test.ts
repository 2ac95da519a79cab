import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { allocatorSettings } from './allocator.ts'
import { inRepo } from './paths.ts'

const LOGINS = `
  const { hashPassword } = await import(process.argv[1])
  const before = process.memoryUsage.rss()
  for (let login = 0; login < 8; login++) await hashPassword('secret')
  process.stdout.write(String((process.memoryUsage.rss() - before) / 2 ** 20))`

it('the service does not keep the 19 MiB that it needs for each login', () => {
  const args = ['--input-type=module', '--eval', LOGINS, inRepo('mgmt/src/auth/password.ts')]
  const grownMiB = execFileSync(process.execPath, args, { env: allocatorSettings(), encoding: 'utf8' })
  expect(Number.parseFloat(grownMiB)).toBeLessThan(15)
})
