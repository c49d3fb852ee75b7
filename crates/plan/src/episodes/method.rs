//! The requests that a step can name.

use schemars::JsonSchema;

/// Declares an enum whose variants have a name in files and reports.
#[macro_export]
macro_rules! named {
    ($(#[$doc:meta])* $enum:ident { $($variant:ident = $name:literal,)* }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[derive(serde::Serialize, serde::Deserialize)]
        #[allow(missing_docs, reason = "the names of the variants explain them")]
        pub enum $enum { $(#[serde(rename = $name)] $variant,)* }

        impl $enum {
            /// Its name in files and reports.
            pub fn name(self) -> &'static str {
                match self { $(Self::$variant => $name,)* }
            }
        }
    };
}

named! {
    /// A kind of request.
    #[derive(JsonSchema)]
    Method {
        Get = "Get",
        BatchGet = "BatchGet",
        Scan = "Scan",
        BufferBatchGet = "BufferBatchGet",
        PessimisticLock = "PessimisticLock",
        PessimisticRollback = "PessimisticRollback",
        Prewrite = "Prewrite",
        Flush = "Flush",
        Commit = "Commit",
        BatchRollback = "BatchRollback",
        TxnHeartBeat = "TxnHeartBeat",
        CheckTxnStatus = "CheckTxnStatus",
        CheckSecondaryLocks = "CheckSecondaryLocks",
        ResolveLock = "ResolveLock",
        ScanLock = "ScanLock",
        BroadcastTxnStatus = "BroadcastTxnStatus",
        TableScan = "TableScan",
        IndexScan = "IndexScan",
        IndexLookUp = "IndexLookUp",
        Checksum = "Checksum",
        Backup = "Backup",
        LogBackup = "LogBackup",
        Flashback = "Flashback",
        Diagnostics = "Diagnostics",
        Compact = "Compact",
        LoadIntoMemory = "LoadIntoMemory",
    }
}

impl Method {
    /// Returns true if it is sent about another transaction's lock.
    pub fn resolves(self) -> bool {
        matches!(self, Self::CheckTxnStatus | Self::CheckSecondaryLocks | Self::ResolveLock)
    }

    /// Returns true if it stands for a whole step on a table.
    pub fn is_on_table(self) -> bool {
        self >= Self::TableScan
    }

    /// Returns true if it is no part of a transaction's writes or their resolution.
    pub fn is_read(self) -> bool {
        self.is_on_table()
            || matches!(
                self,
                Self::Get | Self::BatchGet | Self::Scan | Self::BufferBatchGet | Self::ScanLock
            )
    }
}
