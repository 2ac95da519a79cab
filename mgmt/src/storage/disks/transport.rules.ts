type Connected = { transport?: string | null | undefined }

/** Several hosts can be connected to the same disk, for example to those of a SAS storage system. */
const SHARED: readonly string[] = ['iscsi', 'nvme-tcp', 'fc', 'fcoe', 'sas']

export const isSeenByOthers = ({ transport }: Connected): boolean => SHARED.includes(transport ?? '')

/** Other hosts could assemble a mirror of SAN disks too. Most SAS disks are local ones. */
export const canBeMirrored = (disk: Connected): boolean => !isSeenByOthers(disk) || disk.transport === 'sas'
