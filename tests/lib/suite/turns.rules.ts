/** The order in which the files outside of `make test` take their turns. Pure. */

/** A source and a test belong to the same area when one of these matches both paths. */
const AREAS = [
  /backup|restore|standby|replication|restic|\/s3/,
  /network|overlay|router|security|vpn|\/ovn/,
  /import|upload|storage\/content|vmware/,
  /terraform|ansible|declarative|automation/,
  /automation\/(cli|commands|client)|command-line/,
  /migration|several-vms/,
  /failover|high-availability|fencing|witness|recovery/,
  /cluster|three-hosts|replicated|etcd/,
  /rolling|maintenance|update|\/level/,
  /balancing|affinity|placement|\/map|preview/,
  /snapshot|clone|interruptions/,
  /storage|pool|ceph|iscsi|nvme/,
  /auth\/|account|login|users|single-sign-on/,
  /access\/|project|quota|usage/,
  /alert|notification|prometheus|monitoring|metrics|timeline/,
  /vms\/(lifecycle|libvirt|domain-xml|devices)|hardware|virtio|large-vms|vm-crash|contracts/,
  /certificate|acme/,
  /install|mirror|network-boot|pxe/,
  /^ui\/src\/(app|components)\/|e2e\/(03-look|actions)/,
]

/** Begins the list at any of its items, and wraps around. */
function rotated(files: readonly string[], offset: number): string[] {
  const start = offset % Math.max(files.length, 1)
  return [...files.slice(start), ...files.slice(0, start)]
}

/**
 * Every file once: the changed ones, then those of the changed areas, then the others. Each group begins at `offset`, so
 * that another commit reaches what this one has no time for.
 */
export function inTurns(files: readonly string[], changed: readonly string[], offset: number): string[] {
  const sources = changed.filter(path => !path.endsWith('.md'))
  const areas = AREAS.filter(area => sources.some(path => area.test(path)))
  const rankOf = (file: string) => (changed.includes(file) ? 0 : areas.some(area => area.test(file)) ? 1 : 2)
  const groups = Map.groupBy(files, rankOf)
  return ([0, 1, 2] as const).flatMap(rank => rotated(groups.get(rank) ?? [], offset))
}
