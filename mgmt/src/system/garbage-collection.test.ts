import { spawnSync } from 'node:child_process'
import { expect, it } from 'vitest'

it.for([
  { vms: 100, isChanged: false },
  { vms: 1_000, isChanged: true },
])('with $vms VMs, V8 knows each flag, and one is changed: $isChanged', ({ vms, isChanged }) => {
  // Flags apply to a whole process. V8 reports unknown ones on stderr, and its tag follows the others.
  const script = `
    import { cachedDataVersionTag } from 'node:v8'
    import { suitHeapTo } from './garbage-collection.ts'
    const before = cachedDataVersionTag()
    suitHeapTo(${vms})
    process.stdout.write(String(cachedDataVersionTag() !== before))`
  const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], options)
  expect({ stdout, stderr }).toEqual({ stdout: String(isChanged), stderr: '' })
})
