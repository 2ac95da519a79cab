import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { expect, test } from 'vitest'
import { kvmFailureOf } from './kvm-failure.ts'

const START = '2026-01-01 10:00:00.000+0000: starting up libvirt version: 11.3.0\n'
const IN_SMM = 'KVM: entry failed, hardware error 0xffffffff\nEIP=00008000 EFL=00000002 CPL=0 II=0 A20=1 SMM=1 HLT=0\n'

test("explains a pause by QEMU's log of the current run", async () => {
  await using logs = await mkdtempDisposable(`${tmpdir()}/lqx-logs-`)
  const explain = async (log: string, reason = '0') => {
    await writeFile(`${logs.path}/win.log`, log)
    const values = new Map(Object.entries({ 'state.state': '3', 'state.reason': reason }))
    return await kvmFailureOf({ name: 'win', values }, logs.path)
  }
  expect(await explain(START + IN_SMM)).toMatch(/hardware error 0xffffffff.*disable Secure Boot/)
  expect(await explain(`${START}KVM internal error. Suberror: 1\n`)).toMatch(/Suberror: 1.*another CPU model/)
  expect(await explain(START + IN_SMM + START)).toBeNull()
  expect(await explain(START + IN_SMM, '1')).toBeNull()
})
