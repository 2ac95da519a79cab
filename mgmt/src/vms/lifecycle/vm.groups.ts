import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { type InProject, isSameProject } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { joinWrites, type Step } from '../../core/kinds/transaction.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Group } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import { MAX_VMS } from '../../network/security/security-group.schema.ts'

/** The step that adds a new VM to those security groups of its project that `isWanted` selects. */
export const joiningGroups =
  (core: Core, isWanted: (group: Group) => boolean, copy: InProject & { id: string }): Step =>
  async () => {
    const groups = openKind(core, securityGroupKind)
    const all = await groups.list(() => {
      throw new ApiError('unavailable', 'A security group was written by a newer version. Update this host.')
    })
    const named = all.filter(
      group => isSameProject(group, copy) && isWanted(group) && !group.config.vmIds.includes(copy.id),
    )
    const writes = named.map(async ({ id, name, config }) => {
      // Deleted VMs stay listed, for the day when they are restored, as long as there is space.
      const gone = new Set<string>()
      if (config.vmIds.length >= MAX_VMS)
        for (const vmId of config.vmIds) if (!(await readKind(core.store, vmKind).header(vmId))) gone.add(vmId)
      const join = (current: typeof config) => {
        const vmIds = [...current.vmIds.filter(each => !gone.has(each)), copy.id]
        if (vmIds.length <= MAX_VMS) return { ...current, vmIds }
        const message = `The copy cannot join the security group "${name}", which lists ${MAX_VMS} VMs. Select its members by a tag.`
        throw new ApiError('illegal_state', message)
      }
      return { ...(await groups.updating(id, join, { createdId: copy.id })()), isContended: true }
    })
    return joinWrites(...(await Promise.all(writes)))
  }

/**
 * The step that adds a copy to the groups that name its source, which may have been deleted. Pass it as `together` to
 * the commit that creates the copy, so that the copy never exists unfiltered.
 */
export const joiningGroupsOf = (core: Core, sourceId: string, copy: InProject & { id: string }): Step =>
  joiningGroups(core, ({ config }) => config.vmIds.includes(sourceId), copy)
