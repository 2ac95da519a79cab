import { invalidField } from '../../core/api/invalid-field.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { resourceFeature } from '../../core/kinds/resource.feature.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxNvmeDriver } from './nvme.driver.linux.ts'
import { createSimNvmeDriver } from './nvme.driver.sim.ts'
import { nvmeSubsystemKind } from './nvme.kind.ts'
import { nvmeRestorer } from './nvme.restore.ts'
import { nvmeRoutes } from './nvme.routes.ts'
import { NvmeSubsystem, NvmeSubsystemCreate, NvmeSubsystemUpdate } from './nvme.schema.ts'
import { createNvmeService, type NvmeService } from './nvme.service.ts'

export function nvmeFeature({ core, sim }: FeatureContext, ports: Ports): Feature<NvmeService> {
  const service = createNvmeService(
    core,
    sim ? createSimNvmeDriver() : createLinuxNvmeDriver(),
    ports,
    ports.disks.list,
  )
  const stored = readKind(core.store, nvmeSubsystemKind)
  const duplicateOf = async (id: string, nqn: string) =>
    (await stored.list()).find(each => each.id !== id && each.config.nqn === nqn)

  const { routes, service: subsystems } = resourceFeature(core, nvmeSubsystemKind, {
    item: NvmeSubsystem,
    create: NvmeSubsystemCreate,
    update: NvmeSubsystemUpdate,
    sites: 'open',
    view: service.view,
    limit: { max: 64, advice: 'Add namespaces to an existing subsystem instead.' },
    async check({ id, config }, before) {
      const other = before === undefined && (await duplicateOf(id, config.nqn))
      if (other)
        throw invalidField('nqn', `This subsystem was already added as "${other.name}". Edit its portals instead.`)
      return undefined
    },
    previewsDeletion: true,
    async checkDeletion({ id, config }) {
      // A joining host can bring a duplicate, which keeps the hosts connected.
      if ((await duplicateOf(id, config.nqn)) === undefined) await service.requireUnused(id)
    },
  })
  return {
    service,
    routes: [nvmeRoutes(service), ...routes],
    background: { 'NVMe/TCP': service },
    restorers: [nvmeRestorer(subsystems, service)],
    supportData: { 'nvme-subsystems': async () => await service.view(await stored.list()) },
  }
}
