import { CLUSTER_FORMS } from './cluster.ts'
import { HOST_FORMS } from './hosts.ts'
import { NETWORK_FORMS } from './networks.ts'
import { RESOURCE_FORMS } from './resources.ts'
import { SETTINGS_FORMS } from './settings.ts'
import { VM_FORMS } from './vms.ts'

/** All edit forms, by the browser test that drives them. A row that renames something follows those that use it. */
export const EDIT_FORMS = {
  resources: { ...VM_FORMS, ...NETWORK_FORMS, ...RESOURCE_FORMS },
  host: { ...SETTINGS_FORMS, ...HOST_FORMS },
  cluster: CLUSTER_FORMS,
}

/** The forms without a row, each with its reason. */
export const NOT_SIMULATED = {
  'settings/providers/LdapTab': 'Saving binds to the directory, and the simulator has none.',
}
