package io.nyala.storage.service;

import io.nyala.storage.compaction.CompactionWorkers;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.Locations;
import io.nyala.storage.load.SourceFiles;
import io.nyala.storage.load.UploadDirectories;
import io.nyala.storage.local.LocalDirectories;
import io.nyala.storage.local.LocalFileCopies;
import io.nyala.storage.merge.SmallFileMerger;

/** The services that find, receive and merge files. */
public record FileServices(
    HdfsAccess hdfs,
    Locations locations,
    LocalDirectories localDirectories,
    LocalFileCopies localCopies,
    SourceFiles sourceFiles,
    UploadDirectories uploads,
    SmallFileMerger smallFileMerger,
    CompactionWorkers compactionWorkers) {}
