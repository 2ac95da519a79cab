import { attribute, type El, el, find, put } from '../../core/lib/xml.ts'
import { putQemuElement, qemuElements } from './qemu-namespace.ts'

/** libvirt has no element that enables these, so they are set as properties of every CPU. */
const WITHOUT_ELEMENT = ['kvm-pv-tlb-flush', 'kvm-pv-ipi', 'kvm-pv-sched-yield', 'kvm-asyncpf-int']

/**
 * Gives a named CPU model the paravirtual features of KVM that QEMU only gives to the host's model. They spare a guest
 * with many CPUs from waiting for one that the host has preempted. One that another tool has disabled stays disabled.
 */
export function addParavirtualFeatures(root: El): void {
  const features = find(root, 'features')
  const isNamedModel = attribute(find(root, 'cpu'), 'mode') === 'custom'
  if (attribute(root, 'type') !== 'kvm' || !isNamedModel || features === undefined) return
  const kvm = find(features, 'kvm') ?? el('kvm')
  const enable = (parent: El, name: string) => put(parent, find(parent, name) ?? el(name, { state: 'on' }))
  enable(features, 'pvspinlock')
  enable(kvm, 'poll-control')
  put(features, kvm)

  const current = qemuElements(root, 'qemu:commandline')
  const isSet = (name: string) =>
    current.some(each => attribute(each, 'value')?.includes(name)) ||
    (name === 'kvm-pv-ipi' && attribute(find(kvm, 'pv-ipi'), 'state') === 'off')
  const added = WITHOUT_ELEMENT.filter(name => !isSet(name)).flatMap(name => ['-global', `x86_64-cpu.${name}=on`])
  putQemuElement(root, 'qemu:commandline', [...current, ...added.map(value => el('qemu:arg', { value }))])
}
