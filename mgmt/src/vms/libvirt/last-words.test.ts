import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { lastWordsOf } from './last-words.ts'

const START = '2026-01-01 10:00:00.000+0000: starting up libvirt version: 11.3.0\n/usr/bin/qemu-system-x86_64 \\\n'
const WARNING = '2026-01-01T10:00:01.000000Z qemu-system-x86_64: warning: TCG lacks a feature\n'
const ASSERTION = 'ERROR:system/physmem.c:888:tlb_reset_dirty_range_all: assertion failed'
const END = '\n2026-01-01 10:05:00.000+0000: shutting down, reason=crashed\n'

test('quotes the last error of the current run, and no warning', async () => {
  await using logs = await mkdtempDisposable(`${tmpdir()}/lqx-logs-`)
  const quote = async (log: string) => {
    await writeFile(`${logs.path}/web.log`, log)
    return await lastWordsOf('web', logs.path)
  }
  expect(await quote(START + WARNING + ASSERTION + END)).toContain(`"${ASSERTION}"`)
  expect(await quote(START + WARNING.replace('warning: ', '') + END)).toContain('"qemu-system-x86_64: TCG lacks')
  expect(await quote(START + ASSERTION + END + START + WARNING + END)).toBe('')
})
