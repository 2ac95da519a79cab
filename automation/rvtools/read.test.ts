import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { demoInventory } from '../../mgmt/src/vmware/sources/estate.sim.ts'
import { csvOf, rvtoolsSheets, workbookOf, workbookParts, zipOf } from '../../tests/lib/vmware/rvtools.ts'
import { assessExport } from './read.ts'

const GIB = 2 ** 30
const { vms } = demoInventory()
const sheets = rvtoolsSheets(vms)
const workbook = workbookOf(sheets)
const assess = (files: Record<string, string | Buffer<ArrayBuffer>>) =>
  assessExport(Object.entries(files).map(([name, content]) => new File([content], name)))
const csvFiles = (separator: string, folder = '') =>
  Object.fromEntries(
    Object.entries(sheets).map(([name, rows]) => [`${folder}RVTools_tab${name}.csv`, csvOf(rows, separator)]),
  )

it('finds the blockers and the sizes in a workbook, and says what it could not check', async () => {
  const estate = await assess({ 'all.xlsx': workbook })
  const blocked = estate.vms
    .filter(({ status }) => status === 'blocked')
    .map(vm => `${vm.name} ${vm.findings[0]?.code}`)
  expect(blocked).toEqual(['sql-01 shared-disk', 'sql-02 shared-disk', 'erp raw-device', 'time-clock no-driver'])
  expect(estate.vms.map(vm => vm.usedBytes)).toEqual(vms.map(vm => vm.usedBytes))
  expect(estate.vms[5]).toMatchObject({ name: 'shop-db', folder: 'Production / Shop', sizeBytes: 140 * GIB })
  expect(estate.vms.at(-1)).toMatchObject({ name: 'vCLS-1', status: 'skipped' })
  expect(estate.notChecked).toEqual([
    expect.stringMatching(/^Encryption/),
    expect.stringMatching(/vSnapshot is missing/),
  ])
})

it.each([
  ['CSV files', csvFiles(',')],
  ['CSV files with semicolons', csvFiles(';')],
  ['their archive', { 'export.zip': zipOf({ ...csvFiles(',', 'a/'), '__MACOSX/a/._RVTools_tabvInfo.csv': '\0' }) }],
  [
    'renamed sheets',
    { 'a.xlsx': workbookOf({ a: sheets.vDisk, b: sheets.vInfo, c: sheets.vCPU, d: sheets.vNetwork }) },
  ],
  ['a workbook with a copy of a sheet', { 'a.xlsx': workbookOf({ 'vInfo (2)': sheets.vInfo, ...sheets }) }],
])('reads the same from %s', async (_, files) => {
  expect(await assess(files)).toEqual(await assess({ 'all.xlsx': workbook }))
})

it.each([
  ['German Excel', Buffer.from('VM;Template;CPUs;Memory;In Use MB\r\nBüro;FALSCH;2;4.096;1.048.576,00\r\n', 'latin1')],
  ['Unicode text', Buffer.from('\uFEFFVM\tCPUs\tMemory\tIn Use MiB\r\nBüro\t2\t4 096\t1048576', 'utf16le')],
  ['a title and totals', 'Our VMs; May\n\nVM,CPUs,Memory,In Use MiB\nBüro,2,"4,096",1048576\n,,,\nTotal,2,4096,1\n'],
  ['internal column names', 'vInfoVMName,vInfoNotes,vInfoCPUs,vInfoMemory,vInfoInUse\nBüro,"a\n""b"";",2,4096,1048576'],
])('takes a list with %s', async (_, content) => {
  const expected = { name: 'Büro', newName: 'Buro', cpus: 2, memoryMiB: 4096, usedBytes: 1024 * GIB }
  expect((await assess({ 'list.csv': content })).vms).toMatchObject([expected])
})

it('reads prefixes, inline strings and formulas', async () => {
  const text = (xml: string) => `<x:c t="inlineStr"><x:is>${xml}</x:is></x:c>`
  const header = ['VM', 'Owner', 'CPUs', 'Memory'].map(name => text(`<x:t>${name}</x:t>`)).join('')
  const row = `${text('<x:r><x:t>R&amp;</x:t></x:r><x:r><x:t>D&#x20;1</x:t></x:r>')}<x:c/><x:c><x:v>2</x:v></x:c><x:c><x:f>4*1024</x:f><x:v>4096</x:v></x:c>`
  const sheet = `<x:sheetData><x:row>${header}</x:row><x:row/><x:row>${row}</x:row></x:sheetData>`
  const file = zipOf({ ...workbookParts({ tabvInfo: [] }), 'xl/worksheets/sheet0.xml': sheet })
  expect((await assess({ 'a.xlsx': file })).vms).toMatchObject([{ name: 'R&D 1', cpus: 2, memoryMiB: 4096 }])
})

it('keeps the VMs of two vCenters apart, although their names and ids are the same', async () => {
  const both = (await assess({ 'a.xlsx': workbook, 'b.xlsx': workbookOf(rvtoolsSheets(vms, 'other')) })).vms
  expect(both.map(vm => vm.disks.length)).toEqual([...vms, ...vms].map(vm => vm.disks.length))
  expect(new Set(both.filter(({ name }) => name === 'erp').map(vm => vm.newName)).size).toBe(2)
})

it('does not guess to which of two namesakes a disk belongs', async () => {
  const estate = await assess({ 'a.csv': 'VM,CPUs,Memory\nx,1,512\nx,2,512', 'b.csv': 'VM,Capacity MB,Raw\nx,9,True' })
  expect(estate.notChecked).toContain('vDisk of VMs that cannot be told apart: x.')
})

/** It declares 401 MiB, which this much compressed data could hold. */
const huge = zipOf({ 'a.csv': randomBytes(500_000).toString('base64') })
huge.writeUInt32LE(401 * 2 ** 20, huge.lastIndexOf('PK\x01\x02') + 24)

it.each([
  [{ 'a.xlsx': workbook.subarray(0, -200) }, 'a.xlsx is damaged or truncated'],
  [{ 'a.zip': huge }, 'more than 400 MiB'],
  [{ 'a.xls': Buffer.from('d0cf11e0a1b11ae1', 'hex') }, 'Save it as .xlsx'],
  [{ 'a.ods': zipOf({ 'content.xml': '' }) }, 'Save it as .xlsx'],
  [{ 'a.xlsx': workbook, 'b.xlsx': workbook }, 'is listed twice'],
  [{ 'a.csv': '' }, 'There is no sheet vInfo'],
  [{ 'vInfo.csv': 'VM,CPUs,Memory GB\na,1,4' }, 'lacks these columns: Memory.'],
  [{ 'a.csv': 'VM,CPUs,Memory\na,1,' }, 'row 2: "Memory" has no value'],
  [{ 'a.csv': 'VM,CPUs,Memory' }, 'lists no VMs'],
  [{ 'a.csv': 'VM,CPUs,Memory\na,1,4 GB' }, 'a.csv, row 2: "Memory" should be a number, but is "4 GB".'],
  [{ 'a.csv': 'VM,CPUs,Memory\na,1,4,096' }, 'row 2 has more values'],
  [{ 'a.csv': 'VM,CPUs,Memory\n"a,1,512' }, 'a quotation mark is not closed'],
])('refuses unusable files with the reason (%#)', async (files, reason) => {
  await expect(assess(files)).rejects.toThrow(reason)
})
