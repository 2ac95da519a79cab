import { spawnSync } from 'node:child_process'
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'

const MODULES = 'usr/lib/modules/6.12'
/** Here a module is a list of its firmware, which the stand-in for modinfo prints. */
const IMAGE = {
  modinfo: '#!/bin/sh\ncat "$3"',
  'devices-required.txt': '1077:165c qede FastLinQ',
  'firmware-optional.txt': 'optional.bin',
  [`${MODULES}/modules.alias`]: 'alias pci:v00001077d0000165Csv*sd*bc*sc*i* qede',
  [`${MODULES}/modules.dep`]: 'kernel/qede.ko.xz: kernel/qed.ko.xz',
  [`${MODULES}/kernel/qede.ko.xz`]: 'optional.bin',
  [`${MODULES}/kernel/qed.ko.xz`]: 'qed.bin',
  'usr/lib/firmware/qed.bin': 'firmware',
}

async function check(changes: Record<string, string | null>) {
  await using root = await mkdtempDisposable(join(tmpdir(), 'lqx-devices-'))
  for (const [file, text] of Object.entries<string | null>({ ...IMAGE, ...changes })) {
    await mkdir(dirname(join(root.path, file)), { recursive: true })
    if (text !== null) await writeFile(join(root.path, file), `${text}\n`, { mode: 0o755 })
  }
  const env = { PATH: `${root.path}:${process.env.PATH}` }
  return spawnSync(join(import.meta.dirname, 'check-devices.sh'), [root.path, '6.12', root.path], {
    env,
    encoding: 'utf8',
  })
}

it('accepts an image that lacks only optional firmware', async () => {
  expect(await check({})).toMatchObject({ status: 0, stderr: '' })
})

it.each([
  ['qede does not drive 1077:165c (FastLinQ)', `${MODULES}/modules.alias`, ''],
  ['kernel/qed.ko.xz is not shipped', `${MODULES}/kernel/qed.ko.xz`, null],
  ['qed.ko.xz needs the firmware qed.bin', 'usr/lib/firmware/qed.bin', null],
])('fails with: %s', async (message, file, text) => {
  expect(await check({ [file]: text })).toMatchObject({ status: 1, stderr: expect.stringContaining(message) })
})
