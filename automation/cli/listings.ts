import type { Alert } from '../../mgmt/api-types.ts'

/** The default columns of a list, by operation. Those of other lists are guessed. */
export const COLUMNS: Record<string, string> = {
  listVms: 'name,power,cpus,memoryMiB,hostName,addresses,tags,protections',
  listVmwareVms: 'name,ref,status,power,cpus,memoryMiB,usedBytes,folder',
  listProxmoxBackups: 'vmid,name,time,networks,isImported,problem',
  listHosts: 'name,status,version,cpu.threads,memoryBytes,vms.running,addresses',
  listPools: 'name,type,status,capacityBytes,usedBytes,availableBytes,shared',
  listVolumes: 'name,sizeBytes,allocatedBytes,format,attachedTo',
  listImages: 'name,kind,format,sizeBytes,virtualSizeBytes',
  listCloudImages: 'name,title',
  listBackups: 'id,vmName,time,backupTargetId,consistency,sizeBytes,verification',
  listImportWaves: 'name,status,method,config.vms',
  listRecoveryPlans: 'name,lastRun.type,lastRun.status,lastTest.status,lastTest.startedAt',
  listRecoveryRuns: 'number,type,status,startedAt,requestor,error',
  listStandbyVmRecoveryPoints: 'at,changedBytes',
  listSites: 'name,status,version,granted.role,summary.vms,summary.activeAlerts',
  listFormerSites: 'name,id,removedAt,successorId',
  listSiteDependents: 'kind,name,id',
  listDeletedItems: 'id,name,type,createdAt,deletedBy,expiresAt,usedBytes',
  listTasks: 'id,status,createdAt,requestor,title',
  listAlerts: 'id,severity,status,raisedAt,resource,title',
  getTimeline: 'at,kind,status,sentence',
  listSnapshots: 'name,vmName,createdAt,sizeBytes,expiresAt',
  listVmSnapshots: 'name,createdAt,sizeBytes,memory,expiresAt,description',
  listPendingChanges: 'id,status,remainingSeconds,title,reason',
  listNotificationChannels: 'name,type,enabled,minSeverity,status,server,lastSentAt',
  listAuditRecords: 'at,who,action,outcome,target',
  listLogEntries: 'at,identifier,message',
  followLogEntries: 'at,identifier,message',
}

/** Histories are long, so only their first entries are listed by default. */
export const DEFAULT_LIMITS: Record<string, number> = {
  listTasks: 50,
  listAuditRecords: 100,
  listLogEntries: 200,
  getTimeline: 100,
}

/** Responses that are the text of a file, and the field that has it. */
export const DOCUMENTS: Record<string, string> = { getVmUserData: 'userData' }

const statusOf = ({ endedAt, acknowledged }: Alert) => (endedAt ? 'resolved' : acknowledged ? 'acknowledged' : 'active')

/** How a list is sorted and completed for a table, by operation. */
export const ARRANGED: Record<string, (items: never) => unknown[]> = {
  listAlerts: (alerts: Alert[]) =>
    alerts
      .map(alert => ({ ...alert, status: statusOf(alert) }))
      .sort((a, b) => Number(a.endedAt !== null) - Number(b.endedAt !== null)),
}
