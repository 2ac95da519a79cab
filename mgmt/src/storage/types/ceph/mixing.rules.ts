/** Hard disks and SSDs in one pool. Pure. */

export const MIXED =
  'Every volume is spread over all disks, so hard disks would slow all VMs in the pool down to their speed.'

/** Disks of an unknown type do not count. */
export const areMixed = (disks: readonly { rotational?: boolean | undefined }[]): boolean =>
  disks.some(({ rotational }) => rotational === true) && disks.some(({ rotational }) => rotational === false)
