/** The state of a VM about which the hypervisor does not respond, although it does about others. */
export const NOT_RESPONDING = {
  power: 'unknown',
  problem: 'The VM is not responding. Check the pools of its disks. If they are online, stop it and start it again.',
} as const
