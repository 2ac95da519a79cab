import { attribute, type El, el, elements, find, remove } from '../../core/lib/xml.ts'
import { recordedOptions } from './recorded-options.ts'

/** VT-x and AMD-V, and the parts of them that libvirt names. */
const NESTING =
  /^(vmx|svm|npt$|lbrv$|nrip-save$|tsc-scale$|vmcb-clean$|flushbyasid$|decodeassists$|pause-filter$|pfthreshold$|avic$|v-vmsave-vmload$|vgif$|vnmi$)/

/** The x86-64 models contain the parts of VT-x, but none of AMD-V. */
const FOR_MODELS = ['vmx', 'svm', 'npt', 'nrip-save']

/** Shows or hides the virtualisation features of the CPU. The host's CPU and the cluster baseline start with them. */
export function setNesting(root: El): void {
  const cpu = find(root, 'cpu')
  const { nestedVirtualisation: wanted, cpuModel } = recordedOptions(root)
  if (cpu === undefined) return
  const features = elements(cpu, 'feature').filter(each => NESTING.test(attribute(each, 'name') ?? ''))
  const set = (policy: string, names: readonly string[]) => {
    remove(cpu, child => child.name === 'feature' && names.includes(attribute(child, 'name') ?? ''))
    cpu.children.push(...names.map(name => el('feature', { policy, name })))
  }
  if (wanted === 'on') {
    if (attribute(cpu, 'mode') === 'custom' && features.length === 0) set('optional', FOR_MODELS)
  } else if (wanted === 'off' || (cpuModel === 'cluster' && attribute(cpu, 'mode') === 'custom')) {
    set('disable', [...new Set(['vmx', 'svm', ...features.flatMap(each => attribute(each, 'name') ?? [])])])
  }
}

/** Whether the guest gets VT-x on a host that offers it. */
export function showsVtx(root: El): boolean {
  const cpu = find(root, 'cpu')
  const vmx = elements(cpu, 'feature').find(each => attribute(each, 'name') === 'vmx')
  return vmx === undefined ? attribute(cpu, 'mode') === 'host-passthrough' : attribute(vmx, 'policy') !== 'disable'
}
