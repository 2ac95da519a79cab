import { expect, it } from 'vitest'
import { exec } from '../exec.ts'

it('multipath queues I/O for two minutes, whatever its table of storage systems says', async () => {
  const { stdout } = await exec('multipath', ['-t'])
  const valueIn = (section: string, name: string) => {
    const [text = ''] = new RegExp(`^${section} \\{$.*?^\\}`, 'ms').exec(stdout) ?? []
    return new RegExp(`^\\s+${name} "?(\\w+)`, 'm').exec(text)?.[1]
  }
  expect(valueIn('devices', 'no_path_retry')).toBeDefined()
  expect(Number(valueIn('overrides', 'no_path_retry')) * Number(valueIn('defaults', 'polling_interval'))).toBe(120)
})

it('LVM writes synchronously, so that a killed command keeps its command line until its write has ended', async () => {
  const { stdout } = await exec('lvm', ['config', '--typeconfig', 'full', 'global/use_aio'])
  expect(stdout.trim()).toBe('use_aio=0')
})
