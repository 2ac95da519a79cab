import { hash } from 'node:crypto'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { runInspection } from '../../mgmt/src/storage/content/inspection.ts'
import { inspectTar } from '../../mgmt/src/storage/content/tar.rules.ts'
import type { Image, Upload } from '../../mgmt/src/storage/storage.schema.ts'
import { fileServer, type ServedFile } from '../../mgmt/src/testing/file-server.ts'
import { isoWith, tar } from '../../mgmt/src/testing/files.ts'
import { VMWARE_OVF } from '../../mgmt/src/testing/ovf.ts'
import { limitingProxy } from '../lib/limiting-proxy.ts'
import { PASSWORD } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { fixture } from './fixture.ts'

const MIB = 1024 * 1024

describe('files from users', () => {
  const at = fixture({ setUp: true, seed: 0 })
  const dir = mkdtempSync(join(tmpdir(), 'lqx-files-'))
  afterAll(() => rmSync(dir, { recursive: true }))

  const fileWith = (name: string, content: Buffer) => {
    writeFileSync(join(dir, name), content)
    return join(dir, name)
  }
  const choose = async (page: Page, ...paths: string[]) => {
    const chooser = page.waitForEvent('filechooser')
    await page.getByRole('button', { name: 'Upload image' }).first().click()
    await (await chooser).setFiles(paths)
    return page.getByRole('dialog')
  }
  const imageNamed = async (name: string) => {
    const { items } = await at.api.get<{ items: Image[] }>('/api/v1/images')
    return items.find(image => image.name === name)
  }
  const uploads = async () => (await at.api.get<{ items: Upload[] }>('/api/v1/uploads')).items

  it('are inspected before they are sent: unusable ones are named, the others get the right type', async () => {
    const { page } = at.visitor
    await page.goto('/images')
    const vma = Buffer.from('VMA\0'.padEnd(4096, '\0'), 'latin1')
    const dialog = await choose(
      page,
      fileWith('appliance.ova', tar({ 'appliance.ovf': '<Envelope/>', 'disk1.vmdk': 'KDMV' })),
      fileWith('vzdump-qemu-100.vma', vma),
      fileWith('seed.img', isoWith({ label: 'cidata' })),
    )
    await dialog.getByRole('alert').filter({ hasText: 'OVA' }).waitFor()
    await dialog.getByRole('alert').filter({ hasText: 'Proxmox' }).waitFor()
    await at.visitor.screenshot('files are looked at')
    await dialog.getByRole('button', { name: 'Upload' }).click()
    await page.getByRole('row', { name: /seed.*ISO/ }).waitFor()
    expect((await imageNamed('seed'))?.state).toMatchObject({ kind: 'iso', bootFirmware: [] })
    expect(await uploads()).toEqual([])
  })

  it('are sent through a proxy that only accepts small requests', async () => {
    await using proxy = await limitingProxy(at.service, MIB)
    const visitor = await at.open({ url: proxy.url })
    await visitor.login(PASSWORD)
    await visitor.page.goto('/images')
    const dialog = await choose(visitor.page, fileWith('through-proxy.img', Buffer.alloc(12 * MIB, 1)))
    await dialog.getByRole('button', { name: 'Upload' }).click()
    // Fifteen requests, each over a connection of its own.
    await visitor.page.getByRole('row', { name: /through-proxy/ }).waitFor()
    expect(proxy.refused.length).toBeGreaterThan(0)
    expect(proxy.refused.length).toBeLessThan(5)
    await visitor.context.close()
  })

  it('are downloaded by the host, from private addresses when an administrator allows it', async () => {
    const { page } = at.visitor
    const content = isoWith({ label: 'served', boots: ['bios'] })
    const shown = Promise.withResolvers<void>()
    const served: ServedFile = { content, breaks: [4096], held: shown.promise }
    await using server = await fileServer({ '/served.iso': served })
    const importIt = async () => {
      await page.getByRole('button', { name: 'Import from URL' }).click()
      const dialog = page.getByRole('dialog')
      await dialog.getByLabel('URL').fill(`${server.url}/served.iso`)
      await dialog.getByLabel('Checksum').fill(hash('sha256', content))
      await dialog.getByRole('button', { name: 'Import' }).click()
      await dialog.waitFor({ state: 'detached' })
    }
    await page.goto('/images')
    await importIt()
    await page.getByText(/private network/).waitFor()
    expect(server.asked).toEqual([])
    await page.goto('/settings?tab=downloads')
    await page.getByRole('switch', { name: /Allow private addresses/ }).check()
    await page.getByText('Download settings saved').waitFor()
    await page.goto('/images')
    await importIt()
    await page.getByRole('progressbar', { name: 'Download of served' }).waitFor()
    await at.visitor.screenshot('a download')
    shown.resolve()
    await page.getByRole('row', { name: /served.*ISO/ }).waitFor()
    await page.getByRole('button', { name: 'Cloud images' }).click()
    await page.getByRole('button', { name: 'Import Debian 13 (trixie)' }).waitFor()
    await at.visitor.screenshot('cloud images')
    await page.keyboard.press('Escape')
  })

  it('an OVF with its disks becomes a VM, in an existing network', async () => {
    const { page } = at.visitor
    await page.goto('/vms')
    const chooser = page.waitForEvent('filechooser')
    await page.getByRole('button', { name: 'Import VM' }).click()
    const disk = fileWith('web 1-disk1.vmdk', Buffer.alloc(MIB, 1))
    await (await chooser).setFiles([disk, fileWith('web.ovf', Buffer.from(VMWARE_OVF))])
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('CPUs').fill('3')
    await dialog.getByLabel('Network for "VM Network"').waitFor()
    await at.visitor.screenshot('a VM to import')
    await dialog.getByRole('button', { name: 'Import' }).click()
    await page.getByRole('row', { name: /web-1-more/ }).waitFor()
    const { items } = await at.api.get<{ items: Vm[] }>('/api/v1/vms')
    expect(items[0]?.config).toMatchObject({ cpus: 3, memoryMiB: 6144, nics: [{ model: 'virtio' }] })
    await until('nothing else is left of it', async () => (await uploads()).length === 0)
  })

  it('an OVA on a web server becomes a VM, too', async () => {
    const { page } = at.visitor
    const content = tar({ 'web.ovf': VMWARE_OVF, 'web 1-disk1.vmdk': Buffer.alloc(MIB, 1) })
    await using server = await fileServer({ '/shop.ova': { content } })
    await page.goto('/vms')
    await page.getByRole('button', { name: 'Import from URL' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('URL of the OVA').fill(`${server.url}/shop.ova`)
    await dialog.getByLabel('Checksum').fill(hash('sha256', content))
    await dialog.getByRole('button', { name: 'Next' }).click()
    await dialog.getByLabel('Name', { exact: true }).fill('shop')
    await dialog.getByLabel('Network for "VM Network"').waitFor()
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('a VM to import from a URL')
    await dialog.getByRole('button', { name: 'Import' }).click()
    await page.getByRole('row', { name: /shop/ }).waitFor()
    await until('nothing else is left of it', async () => (await uploads()).length === 0)
  })

  it('that VM is exported again, and downloaded by the browser', async () => {
    const { page } = at.visitor
    await page.getByRole('button', { name: 'Actions for web-1-more' }).click()
    await page.getByRole('menuitem', { name: 'Export…' }).click()
    const dialog = page.getByRole('dialog')
    const arrives = page.waitForEvent('download')
    await dialog.getByRole('button', { name: 'Export', exact: true }).click()
    const download = await arrives
    expect(download.suggestedFilename()).toBe('web-1-more.ova')
    const ova = readFileSync(await download.path())
    const members = await runInspection(inspectTar(), async (position, length) =>
      ova.subarray(position, position + length),
    )
    expect(members.map(({ name }) => name.replace('web-1-more', ''))).toEqual([
      '.ovf',
      '.mf',
      '-disk1.vmdk',
      '-disk2.vmdk',
    ])
    await dialog.getByRole('link', { name: 'Download' }).waitFor()
    await at.visitor.screenshot('an export')
    await page.keyboard.press('Escape')
  })

  it('that change during the upload are reported as such, and leave nothing behind', async () => {
    const { visitor } = at
    const { page } = visitor
    await page.goto('/images')
    const session = await visitor.context.newCDPSession(page)
    const network = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 4_000_000 }
    await session.send('Network.enable')
    await session.send('Network.emulateNetworkConditions', network)
    const path = fileWith('log.img', Buffer.alloc(24 * MIB, 1))
    await (await choose(page, path)).getByRole('button', { name: 'Upload' }).click()
    const isUnderWay = async () => (await uploads()).some(upload => upload.offset > 0)
    await until('a part of it has arrived', isUnderWay)
    appendFileSync(path, 'one more line')
    await page.getByRole('alert').filter({ hasText: 'choose it again' }).waitFor()
    await session.detach()
    await until('nothing is left of it', async () => (await uploads()).length === 0)
    // Chromium logs a request whose file it could not read.
    visitor.problems.splice(0)
  })
})
