/**
 * Whether the users of another site can call an operation, as far as their role allows it. Each operation is in one of
 * the two lists. One that is in neither is closed, and fails a test (adr/0202).
 */

const operations = (...lines: string[]): ReadonlySet<string> => new Set(lines.flatMap(line => line.split(' ')))

export const OPEN_TO_SITES = operations(
  // The service
  'getApiInfo getOpenApiDocument followEvents listTasks getTask cancelTask',
  // Accounts, read-only
  'getOwnPermissions listEffectiveAccess listGrants getGrant listRoles getRole listUserGroups getUserGroup',
  'listAuditRecords getSetupStatus listTokens listUsers getUser',
  // Alerts and the audit log
  'listAlertRules createAlertRule deleteAlertRule getAlertRule updateAlertRule listAlerts acknowledgeAlert',
  'getPrometheusMetrics getGrafanaDashboard getPrometheusRules getPrometheusTargets getZabbixTemplate',
  'listNotificationChannels createNotificationChannel deleteNotificationChannel getNotificationChannel',
  'updateNotificationChannel testNotificationChannel listSilences createSilence deleteSilence getSilence',
  'updateSilence verifyAuditLog exportAuditLog getAuditRetention getTimeline',
  // Backups and disaster recovery
  'listBackupJobs createBackupJob deleteBackupJob getBackupJob updateBackupJob runBackupJob listBackupTargets',
  'createBackupTarget deleteBackupTarget getBackupTarget updateBackupTarget copyBackups deleteBackups',
  'ejectBackupDrive maintainBackupTarget repairBackupTarget rescanBackupTarget verifyBackupTarget getBackup',
  'bootTestBackup browseBackup holdBackup releaseBackupHold restoreBackup getBootTestScreenshot addBackupDrive',
  'removeBackupDrive getBackedUpSettings previewSettingsRestore listBackups listBackupCoverage listFileRestores',
  'closeFileRestore getFileRestore downloadBackupFile listBackupFiles listUsbDrives formatUsbDrive listRecoveryPlans',
  'createRecoveryPlan deleteRecoveryPlan getRecoveryPlan updateRecoveryPlan endRecoveryPlanTest failOverRecoveryPlan',
  'reverseRecoveryPlan testRecoveryPlan listRecoveryRuns getRecoveryPlanScreenshot listReplicationTargets',
  'listReplications createReplication deleteReplication getReplication updateReplication runReplication',
  'listStandbyVms createStandbyVm deleteStandbyVm getStandbyVm updateStandbyVm endStandbyVmTest failOverToStandbyVm',
  'refreshStandbyVm listStandbyVmRecoveryPoints testStandbyVm backUpVm',
  // Settings
  'getCertificate getAcmeSettings getCustomerPortSettings getDownloadSettings setDownloadSettings getLdapSettings',
  'lookUpLdapUser getProxySettings setProxySettings getSamlSettings getSamlStatus getSecuritySettings',
  'getSecurityRecommendations getSingleSignOnSettings getTwoFactorSettings getUpdateFeedSettings',
  'setUpdateFeedSettings listPendingChanges getPendingChange confirmPendingChange revertPendingChange',
  // Storage
  'listCloudImages listImages importImage deleteImage getImage updateImage copyImage removeImageCopy downloadImage',
  'listExports deleteExport getExport downloadExport addHostPoolDisks removeAllHostPoolDisks removeHostPoolDisk',
  'listPoolForecasts listPools createPool deletePool getPool updatePool addPoolDisks importPoolVolumes',
  'increasePoolReplicas recoverPool removePoolDisk removeLostPoolHost repairPool setPoolAutomaticUnlock unlockPool',
  'replacePoolDisk useOutdatedPoolDisk changePoolNetwork',
  'getPoolCephCluster getPoolMetrics listPoolForeignVolumes listNvmeSubsystems createNvmeSubsystem',
  'deleteNvmeSubsystem getNvmeSubsystem updateNvmeSubsystem listUploads createUpload cancelUpload getUpload',
  'appendUpload completeUpload resumeUpload listVolumes createVolume deleteVolume getVolume updateVolume cloneVolume',
  'exportVolume moveVolume previewVolumeMove',
  // Cluster
  'getCluster updateCluster confirmClusterUpdate continueWithoutQuorum getLoadBalancing updateLoadBalancing',
  'applyLoadBalancing listBmcs getFailoverCapacity updateFailoverCapacity previewForcedQuorum listDiscoveredHosts',
  'getHighAvailability updateHighAvailability getClusterIscsi addClusterIscsiTarget removeClusterIscsiTarget',
  'getClusterKeys getClusterMap removeClusterMember updateClusterMember removeLostClusterMember',
  'reconnectClusterMember recoverVms removeBmc setBmc testBmc previewHostFailure previewClusterMemberRemoval',
  'getMemorySettings setMemorySettings',
  'previewVmRecovery getMigrationSettings updateMigrationSettings previewVmPlacement listPlacementRules',
  'createPlacementRule deletePlacementRule getPlacementRule updatePlacementRule discardRollingRestart',
  'getRollingRestart startRollingRestart continueRollingRestart stopRollingRestart checkRollingRestart',
  'listStorageFencing listZones previewZoneFailure getPoolFencing setPoolFencing listSecrets getClusterSummary',
  'listSites getSite',
  // Networks
  'getHostNetworks setHostNetworks testHostNetworks getHostNetworkState testHostNetworksFromHost listNetworks',
  'createNetwork deleteNetwork getNetwork updateNetwork listNetworkLeases listNetworkAdapters traceConnection',
  'listSecurityGroups createSecurityGroup deleteSecurityGroup getSecurityGroup updateSecurityGroup',
  'listSecurityGroupHits getSecurityGroupLog listRouters createRouter deleteRouter getRouter updateRouter listVpns',
  'createVpn deleteVpn getVpn updateVpn',
  // Hosts
  'getUpdateFeed checkUpdateFeed installFromUpdateFeed listHostExtensions uploadHostExtension downloadHostExtension',
  'getHostUpdate confirmHostUpdate fetchUpdateBundle installHostUpdate switchHostVersion discardUpdateBundle',
  'uploadUpdateBundle downloadUpdateBundle listHosts getHost updateHost enterHostMaintenance exitHostMaintenance',
  'powerOffHost rebootHost listHostDisks releaseHostDisk wipeHostDisk previewHostFailover getHostFirewall',
  'setHostFirewall getHostGuestShutdown setHostGuestShutdown getHostHardware getHostHardwareHealth',
  'setHostVirtualFunctions getHostIdentity getHostInterfaceTuning setHostInterfaceTuning getHostIscsi',
  'discoverHostIscsiTargets rescanHostIscsi addHostIscsiTarget removeHostIscsiTarget checkHostIscsiTargetRemoval',
  'getHostKernel setHostKernel getHostKeyboard setHostKeyboard previewHostMaintenance getManagementNetwork',
  'setManagementNetwork getHostMetrics getBootMirror replaceBootMirrorDisk getHostNvme discoverHostNvmeSubsystems',
  'checkHostRestart getHostSecurity getHostSelfTest runHostSelfTest getHostSelfTestReport getHostStorageAdapters',
  'rescanHostStorageAdapters getHostTime setHostTime listTimeZones getHostUps setHostUps listVolumeGroups',
  'releaseVolumeGroup getHostHeatMap getHostHealth listSupportBundles createSupportBundle deleteSupportBundle',
  'downloadSupportBundle getLogForwarding setLogForwarding listLogEntries followLogEntries listLogSources',
  'getNetworkBoot listNetworkBootMachines getInstallation',
  // VMs
  'listFolders createFolder deleteFolder getFolder updateFolder getVmHeatMap listVmLoads listProxmoxBackups',
  'listSnapshots listVms createVm importVm importProxmoxBackups previewVmImport readOvf deleteVm getVm updateVm',
  'getVmSiteFailover reverseVmReplication undoVmFailover undoRecoveryPlanFailover',
  'allowVmStarts bootVmOnce cloneVm discardVmWindowsSetup exportVm migrateVm migrateVmToSite moveVmDisks pauseVm',
  'prepareVmForVirtio rebootVm resetVm resumeVm shutdownVm startVm stopVm switchVmToVirtio undoVmVirtioSwitch',
  'updateVmCertificates getVmUserData openSerialConsole openVncConsole getVmDiagnosis addVmDisk removeVmDisk',
  'updateVmDisk getVmMetrics getVmMigrationOptions addVmNic removeVmNic updateVmNic getVmScreenshot getVmSecureBoot',
  'getVmSiteOptions deleteSnapshotSchedule getSnapshotSchedule setSnapshotSchedule listVmSnapshots createVmSnapshot',
  'deleteVmSnapshot updateVmSnapshot revertToVmSnapshot getVmWindowsSetup listResourcePools createResourcePool',
  'deleteResourcePool getResourcePool updateResourcePool listSchedules createSchedule deleteSchedule getSchedule',
  'updateSchedule getGuest addGuestSshKeys freezeGuest runGuestCommand setGuestPassword setGuestTime thawGuest',
  'readGuestFile writeGuestFile getVmRelations previewVmClone',
  // Projects
  'transferImage transferNetwork getPrices setPrices listProjects createProject deleteProject getProject',
  'updateProject getProjectQuota setProjectQuota getProjectUsage exportProjectUsage getUsage exportUsage transferVm',
  'transferVolume',
  // VMware
  'listImportWaves createImportWave deleteImportWave getImportWave updateImportWave cancelImportWave',
  'checkImportWaveCutover checkImportWaveReturn copyImportWave cutOverImportWave endImportWaveTest returnImportWave',
  'testImportWave getImportWaveScreenshot getVmwareCapacity getVmwareCertificate listVmwareSources createVmwareSource',
  'deleteVmwareSource getVmwareSource updateVmwareSource checkVmwareSource getVmwareAssessment getVmwareMapping',
  'applyVmwareMapping listVmwareVms getVmwareWindowsScript',
)

export const CLOSED_TO_SITES = operations(
  // Only the hosts of a cluster call these.
  'getMemberKeyStatus receiveKeyStep startPairing getPairingAdmission joinPairedCluster getPairingOverview',
  'getPairingPlan copyRecords listHeldRecords checkChains compareChain receiveVolume receiveVolumeLayer',
  'receiveVmMetrics',
  // These are about a login or one's own account, or lie outside the API.
  'changePassword getSshKeys setSshKeys listPersonalTokens createPersonalToken deletePersonalToken getTwoFactorStatus',
  'addPasskey addTotp beginPasskey beginTotp removeSecondFactor replaceRecoveryCodes endSession logOut getSession',
  'logIn startSamlLogin completeSamlLogin receiveSamlResponse startSingleSignOn completeSingleSignOn listSessions',
  'setUpHost setUpHostByJoining getHealth scrapeMetrics',
  // These lead to other sites, or reveal a way in.
  'getJoinCode createJoinCode listFormerSites getHostTerminal openHostTerminal listSiteDependents findSiteVms',
  'createVmViewerFile',
  // These could give access that outlasts the link: accounts, keys, and hosts that receive all secrets.
  'changeBackupTargetPassphrase revokeBackupTargetPassphrase restoreSettings uploadCertificate setAcmeSettings',
  'orderCertificate renewCertificate joinCluster rotateClusterKeys addClusterMember previewJoin createGrant',
  'deleteGrant updateGrant setNetworkBoot assignAnswerFile deleteNetworkBootMachine bindHostTpm confirmRecoveryKey',
  'enrollSecureBootKeys renewRecoveryKey startInstallation takeInstallationRecoveryKey planInstallation',
  'changePoolPassphrase createRole deleteRole updateRole setAuditRetention setCustomerPortSettings setLdapSettings',
  'setSamlSettings setSecuritySettings applySecurityRecommendations setSingleSignOnSettings setTwoFactorSettings',
  'createSite createSiteCode deleteSite updateSite continueSite createToken deleteToken createUserGroup',
  'deleteUserGroup updateUserGroup createUser deleteUser updateUser resetUserPassword resetUserTwoFactor',
)
