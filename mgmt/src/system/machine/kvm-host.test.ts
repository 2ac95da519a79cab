import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname } from 'node:path'
import { expect, test } from 'vitest'
import { hasParavirtualClock, readKvmHost } from './kvm-host.ts'

async function inSysfs<T>(read: (root: string) => Promise<T>, files: Record<string, string>): Promise<T> {
  await using root = await mkdtempDisposable(`${tmpdir()}/lqx-sys-`)
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(`${root.path}/${path}`), { recursive: true })
    await writeFile(`${root.path}/${path}`, `${text}\n`)
  }
  return await read(root.path)
}

test('reads nested VT-x and the width of the narrowest IOMMU', async () => {
  const intel = {
    'module/kvm_intel/parameters/nested': 'Y',
    'class/iommu/dmar0/intel-iommu/cap': '8d2078c106f0466',
    'class/iommu/dmar1/intel-iommu/cap': 'd2008c40660462',
  }
  expect(await inSysfs(readKvmHost, intel)).toEqual({ hasNestedVtx: true, iommuBits: 39 })
  expect(await inSysfs(readKvmHost, { 'class/iommu/ivhd0/amd-iommu/cap': '190b640f' })).toEqual({ hasNestedVtx: false })
})

test.each([
  ['tsc hpet acpi_pm', false],
  ['kvm-clock tsc acpi_pm', true],
  ['hyperv_clocksource_tsc_page acpi_pm', true],
])('tells a hypervisor from an emulator by the clocks %s', async (clocks, expected) => {
  const files = { 'devices/system/clocksource/clocksource0/available_clocksource': clocks }
  expect(await inSysfs(hasParavirtualClock, files)).toBe(expected)
})
