import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { reloadUnit } from '../../system/systemd/systemctl.ts'
import { createNamePublisher } from './names.driver.dnsmasq.ts'

vi.mock('../../system/systemd/systemctl.ts', async original => ({
  ...(await original<object>()),
  instanceRuns: () => true,
  reloadUnit: vi.fn(),
}))

async function publishWhenJobIs(outcome: string) {
  const directory = await mkdtemp(join(tmpdir(), 'names-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  vi.mocked(reloadUnit).mockImplementation(async unit => {
    throw new Error(`systemctl reload ${unit}: failed (exit code 1)\nJob for ${unit} ${outcome}.`)
  })
  await createNamePublisher(directory)(new Map([[newId(), []]]))
}

it('ignores a reload that is cancelled because the network is being deleted', async () => {
  await expect(publishWhenJobIs('canceled')).resolves.toBeUndefined()
})

it('reports a reload that fails', async () => {
  await expect(publishWhenJobIs('failed')).rejects.toThrow('systemctl reload')
})
