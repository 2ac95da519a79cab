import { expect } from 'vitest'
import { itemsOf, type Values, valuesOf } from '../../../automation/resources/model.ts'
import type { Vm } from '../../../mgmt/api-types.ts'
import { randomFrom } from '../../../mgmt/src/testing/simulation/random.ts'
import type { ApiClient } from '../api.ts'
import { taskDone } from '../tasks.ts'
import { type Design, type Edit, Editor, type Entry, LISTS, type List, NETWORKS } from './device-edits.ts'
import { type DeviceTool, identityKey, type Preview } from './device-tools.ts'
import type { Replacement } from './protocol.ts'

type Devices = Record<List, Entry[]>

const FOREIGN_NETWORK = 'foreign'
const FOREIGN_GIB = 40

export async function createNetworks(api: ApiClient): Promise<void> {
  for (const [index, name] of [...NETWORKS, FOREIGN_NETWORK].entries())
    await api.post('/api/v1/networks', { name, config: { type: 'bridged', vlan: 300 + index } })
}

const valuesText = ({ name = '', size, network = '', address = '' }: Entry) => `${name} ${size ?? network} ${address}`
const texts = (entries: Entry[]) => entries.map(entry => `${entry.identity ?? 'new'}: ${valuesText(entry)}`).sort()

/** One VM through a series of edits. After each, the host has what the user meant and what the tool showed. */
export class EditRun {
  /** The steps so far, for the message of a failure. */
  readonly log: string[] = []
  applied = 0
  private design: Design | undefined
  private foreign: Devices = { disks: [], nics: [] }
  /** Volumes that the tool does not own. */
  private readonly foreignVolumes: string[] = []
  private networks: { id: string; name: string }[] = []
  private readonly api: ApiClient
  private readonly tool: DeviceTool
  private readonly name: string

  constructor(api: ApiClient, tool: DeviceTool, name: string) {
    this.api = api
    this.tool = tool
    this.name = name
  }

  private networkName = (id: unknown) => this.networks.find(each => each.id === id)?.name ?? String(id)

  private async devices(): Promise<Devices> {
    const { disks, nics, cloudInit } = (await this.api.get<Vm>(`/api/v1/vms/${this.name}`)).config
    const networks = [cloudInit?.network, ...(cloudInit?.otherNetworks ?? [])]
    expect(networks.slice(Math.max(nics.length, 1)), 'addresses without an adapter').toEqual([])
    return {
      disks: disks.map(({ volumeId, name, sizeGiB }) => ({ identity: volumeId, name, size: sizeGiB })),
      nics: nics.map(({ mac, name, networkId }, at) => ({
        identity: mac,
        name,
        network: this.networkName(networkId),
        address: networks[at]?.addresses.join(),
      })),
    }
  }

  private async volumes(): Promise<string[]> {
    const { items } = await this.api.get<{ items: { id: string; name: string }[] }>('/api/v1/volumes?limit=500')
    return items.flatMap(({ id, name }) => (name.startsWith(`${this.name}-`) ? id : [])).sort()
  }

  private shownEntries(list: List, shown: Values): Entry[] {
    const { network, other_networks } = valuesOf(shown.cloud_init)
    const networks = [valuesOf(network), ...itemsOf(other_networks)]
    return itemsOf(shown[list]).map((device, at) => ({
      identity: device[identityKey(list)] as string | undefined,
      name: (device.name ?? undefined) as string | undefined,
      ...(list === 'disks'
        ? { size: Number(device.size_gib) }
        : {
            network: this.networkName(device.network_id),
            address: (
              (valuesOf(device.ip_config).addresses ?? networks[at]?.addresses) as string[] | undefined
            )?.join(),
          }),
    }))
  }

  /** Entries that are equal are interchangeable: the tool has chosen which of them is which device. */
  private identified(list: List, entries: Entry[], onHost: Entry[], { shown }: Preview): Entry[] {
    const order = this.shownEntries(list, shown)
    const isNew = (device: Entry) => !order.some(({ identity }) => identity === device.identity)
    const left = [...onHost]
    const take = (isIt: (device: Entry) => boolean) => left.splice(left.findIndex(isIt), 1)
    const devices = order.flatMap(each =>
      take(device =>
        each.identity ? device.identity === each.identity : isNew(device) && valuesText(device) === valuesText(each),
      ),
    )
    return entries.flatMap(entry =>
      devices.splice(
        devices.findIndex(device => valuesText(device) === valuesText(entry)),
        1,
      ),
    )
  }

  async step(edit: Edit, replacement?: Replacement, afterApply?: () => Promise<unknown>): Promise<void> {
    const { design } = edit
    this.log.push(
      `${replacement ?? edit.description}: ${LISTS.map(list => design[list].map(valuesText).join('|')).join(' and ')}`,
    )
    const before = this.design && (await this.devices())
    const volumes = await this.volumes()
    const preview = await this.tool.preview(edit, replacement)
    if (preview.refusal !== undefined) {
      this.log.push(`  ${preview.refusal}`)
      expect(preview.refusal).toMatch(/does not say which|could be a new|unclear which|has changed without cloud_init/)
      const isNamed = LISTS.every(list => [...design[list], ...(this.design?.[list] ?? [])].every(({ name }) => name))
      expect(isNamed && design.addressing === 'ip_config', 'a refusal although everything is named').toBe(false)
      expect(await this.devices()).toEqual(before)
      return
    }
    await preview.apply()
    await afterApply?.()
    this.applied++
    if (replacement) this.foreign = { disks: [], nics: [] }
    const after = await this.devices()
    this.design = { ...design }
    for (const list of LISTS) {
      const existed = ({ identity }: Entry) => before?.[list].some(each => each.identity === identity)
      const onHost = texts(after[list].map(device => (existed(device) ? device : { ...device, identity: undefined })))
      const anonymous = (entries: Entry[]) => entries.map(entry => ({ ...entry, identity: undefined }))
      const isCarried = replacement !== undefined && list === 'disks' && this.tool.carriesDisks
      const meant = replacement && !isCarried ? anonymous(design[list]) : design[list]
      expect(onHost, `the ${list} that were meant`).toEqual(texts([...meant, ...this.foreign[list]]))
      const shown = [...this.shownEntries(list, preview.shown), ...(preview.showsForeign ? [] : this.foreign[list])]
      expect(isCarried ? texts(anonymous(after[list])) : onHost, `the ${list} that were shown`).toEqual(texts(shown))
      this.design[list] = this.identified(list, design[list], after[list], preview)
    }
    const left = await this.volumes()
    const attached = after.disks.map(({ identity }) => identity)
    expect(left, 'the volumes').toEqual([...new Set([...attached, ...this.foreignVolumes])].sort())
    const unannounced = volumes.filter(id => !left.includes(id) && !preview.announcesDeletion(id))
    expect(unannounced, 'volumes that were deleted without notice').toEqual([])
    const again = await this.tool.preview({ description: '', design })
    expect(again, 'the next plan').toMatchObject({ refusal: undefined, isChanged: false })
  }

  /** As a CSI driver or an administrator would. */
  private async attachForeign(list: List): Promise<void> {
    this.log.push(`something else adds to ${list}`)
    const path = `/api/v1/vms/${this.name}/${list}`
    if (list === 'nics') await this.api.post(path, { networkId: FOREIGN_NETWORK })
    else {
      const name = `${this.name}-foreign-${this.foreignVolumes.length}`
      const volume = await this.api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', {
        name,
        sizeBytes: FOREIGN_GIB * 2 ** 30,
      })
      await taskDone(this.api, volume)
      this.foreignVolumes.push(volume.resourceId)
      await taskDone(this.api, await this.api.post(path, { volumeId: volume.resourceId }))
    }
    this.foreign[list].push(...(await this.devices())[list].slice(-1))
  }

  /** `afterCreation` may exchange the tool's version. */
  async run(seed: number, steps: number, afterCreation?: () => Promise<unknown>): Promise<void> {
    const random = randomFrom(seed)
    const editor = new Editor(random)
    this.networks = (await this.api.get<{ items: { id: string; name: string }[] }>('/api/v1/networks')).items
    try {
      const first = editor.first(seed % 2 || afterCreation ? 'lists' : 'ip_config')
      await this.step({ description: 'create', design: first }, undefined, afterCreation)
      for (let count = 0; count < steps; count++) {
        const design = this.design ?? expect.fail('the VM was not created')
        if (random.oneIn(8)) await this.attachForeign(random.pick(LISTS) ?? 'disks')
        if (random.oneIn(8)) await this.step({ description: '', design }, random.oneIn(2) ? 'replace' : 'taint')
        else await this.step(editor.next(design))
      }
      this.log.push('destroy')
      await this.tool.destroy()
      expect(await this.volumes(), 'the volumes').toEqual(this.foreignVolumes.toSorted())
    } catch (error) {
      if (error instanceof Error) error.message += `\nseed ${seed}:\n${this.log.join('\n')}`
      throw error
    }
  }
}
