import { expect, onTestFinished, test } from 'vitest'
import { exec } from '../exec.ts'
import { mountAt, unmountAt } from './mount-unit.ts'

test('a local file system is not ordered both before and after the network', async () => {
  await mountAt('/run/ordered', 'tmpfs', { type: 'tmpfs', options: ['noatime'] })
  onTestFinished(() => unmountAt('/run/ordered'))
  const { stdout } = await exec('systemctl', ['show', '--property=Before,After', 'run-ordered.mount'])
  expect(stdout).toMatch(/^After=.*openvswitch-switch\.service/m)
  expect(stdout).not.toMatch(/^Before=.*local-fs\.target/m)
})
