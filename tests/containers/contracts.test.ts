import { globSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { inRepo } from '../lib/paths.ts'
import type { StageContext } from '../system/context.ts'
import { onContainer } from './lab/suite.ts'

const FILES = globSync('mgmt/src/**/*.host.test.ts', { cwd: inRepo('') }).sort()
const VITEST = [
  'cd /lab/repository && HOME=/tmp NO_COLOR=1 node_modules/.bin/node node_modules/vitest/vitest.mjs run --configLoader=native',
  '--config=tests/containers/lab/on-host.config.ts --reporter=default --reporter=json --outputFile.json=/tmp/report.json',
].join(' ')

/** Runs each `x.host.test.ts` inside a host, where the real drivers find their engines. */
function contractsStage(context: StageContext): void {
  describe('the real drivers', () => {
    it('have the host to themselves', async () => {
      expect(FILES.length).toBeGreaterThan(1)
      await context.run('systemctl stop limiquantixd.service')
    })

    it.each(FILES)('pass %s', async file => {
      const { code, output } = await context.machine.sh(`${VITEST} ${file}`, 590_000)
      expect(code, output).toBe(0)
      const { numPassedTests, numTotalTests } = JSON.parse(await context.run('cat /tmp/report.json'))
      expect(numPassedTests, 'none is skipped').toBe(numTotalTests)
    })
  })
}

onContainer({
  title: 'contracts',
  name: 'contracts',
  // The contracts ask for what cannot be done, and libvirt logs each refusal as an error.
  tolerated: [/^libvirtd: /],
  stages: [contractsStage],
})
