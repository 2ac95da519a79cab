import type { Exception } from './exceptions.ts'
import { type Field, type Setting, setting } from './model.ts'

const CLONE_KEYS = ['linked', 'snapshotId', 'poolId', 'customise', 'access']
/** They would differ at every refresh. */
const VOLATILE = ['cpuPercent', 'memoryUsedMiB', 'memoryConsumedMiB', 'guest', 'taskId']

const option = (key: string, description: string) => setting(key, 'boolean', description, { option: true })

function cloneSetting(request: Field[]): Setting {
  const source = setting('vmId', 'string', 'the source VM or template', { required: true, reference: 'vms' })
  return setting('clone', 'object', 'create it as a clone; settings that are omitted are those of the source', {
    fields: [source, ...request.filter(({ key }) => CLONE_KEYS.includes(key))],
  })
}

const adaptedDisks = (disks: Setting): Setting => ({
  ...disks,
  fields: (disks.fields ?? [])
    .filter(({ key }) => key !== 'imageId')
    .map(each => (each.key === 'provisioning' ? { ...each, whenAbsent: 'thin' } : each)),
})

/** The API has the static addresses in lists beside the adapters. */
function adaptedNics(nics: Setting, cloudInit: Setting | undefined): Setting {
  const ipConfig = setting('ipConfig', 'object', 'the static addresses that cloud-init gives this adapter', {
    fields: cloudInit?.fields?.find(({ key }) => key === 'network')?.fields ?? [],
    local: true,
  })
  return { ...nics, fields: [...(nics.fields ?? []), ipConfig] }
}

/** Terraform has it beside `user_data_wo`. */
export const PLAIN_USER_DATA = setting('plainUserData', 'string', 'user data without secrets: it is in the state', {
  name: 'user_data',
  default: null,
  local: true,
})

function adapted(field: Setting, all: Setting[]): Setting {
  if (field.key === 'disks') return adaptedDisks(field)
  if (field.key === 'nics')
    return adaptedNics(
      field,
      all.find(({ key }) => key === 'cloudInit'),
    )
  return field.key === 'cloudInit' ? { ...field, fields: [...(field.fields ?? []), PLAIN_USER_DATA] } : field
}

const DELETED_WITH_VM = setting('deletedWithVm', 'object', 'the disks that destroying it deletes', {
  list: true,
  computed: true,
  fields: [
    setting('name', 'string', 'the name of the disk', { computed: true }),
    setting('volumeId', 'string', 'its volume', { computed: true }),
  ],
})

/** A VM has a power state, and its devices and clones have requests of their own. */
export const VM: Exception = {
  without: ['start', 'customisation', 'windows', 'cloudImage'],
  settings: {
    hostId: {
      description: 'the host that runs it; a change migrates it. If omitted, the VM may run on any host',
      action: { path: 'actions/migrate', key: 'hostId', body: { live: true } },
    },
    placement: { option: true },
    biosUuid: { update: false },
    serialNumber: { update: false },
    // Devices are never removed because a configuration does not mention them.
    disks: { stable: true, default: undefined },
    nics: { stable: true, default: undefined },
    cloudInit: { stable: true },
  },
  more: [
    setting('power', 'string', 'if omitted, a new VM is started, and an existing one is left as it is', {
      from: ['state', 'power'],
      update: true,
      limits: { choices: ['running', 'off'] },
    }),
    option('forceStop', 'stop the VM instead of asking its guest to shut down'),
    option('restartIfRequired', 'shut a running VM down and start it again if a change requires that'),
    option('waitForAddress', 'wait until a running VM has an IP address'),
    setting('waitForSubnet', 'string', 'wait until a running VM has an IP address in this subnet', { option: true }),
    option('keepVolumes', 'keep all volumes when the VM is deleted'),
    DELETED_WITH_VM,
  ],
  adapt: (vm, bodyOf) => ({
    ...vm,
    settings: [...vm.settings.map(each => adapted(each, vm.settings)), cloneSetting(bodyOf('/vms/{id}/actions/clone'))],
    state: vm.state.filter(({ key }) => !VOLATILE.includes(key)),
  }),
}
