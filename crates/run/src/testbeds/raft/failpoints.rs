//! The failpoints of TiKV at which an episode may sleep or hold threads, by code path.
//!
//! In raftstore these are all that apply to any store and region, except those of features that the tester does
//! not use. Either only changes the schedule of threads, and a name that a build lacks does nothing.

/// A part of raftstore, or a layer above it that must notice a region's changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Path {
    Split,
    Merge,
    Membership,
    Snapshot,
    Transfer,
    Log,
    Apply,
    Read,
    /// Between a request's snapshot and its write.
    Request,
    /// The scans with which resolved-ts and the change feed begin to observe a region.
    Scan,
}

impl Path {
    pub const ALL: [Self; 10] = [
        Self::Split,
        Self::Merge,
        Self::Membership,
        Self::Snapshot,
        Self::Transfer,
        Self::Log,
        Self::Apply,
        Self::Read,
        Self::Request,
        Self::Scan,
    ];

    pub fn points(self) -> impl Iterator<Item = &'static str> {
        let names = match self {
            Self::Split => {
                "apply_before_split after_split on_split on_split_invalidate_locks \
                 on_handle_apply_split_2_after_mem_check on_split_region_check_tick \
                 after_acquire_store_meta_on_maybe_create_peer_internal"
            }
            Self::Merge => {
                "apply_before_prepare_merge apply_after_prepare_merge apply_before_commit_merge \
                 apply_before_rollback_merge before_handle_catch_up_logs_for_merge \
                 after_handle_catch_up_logs_for_merge leader_commit_prepare_merge on_schedule_merge \
                 on_apply_res_prepare_merge on_has_merge_target before_propose_locks_on_region_merge"
            }
            Self::Membership => {
                "apply_on_conf_change_all_1 change_peer_after_update_region destroy_peer \
                 raftstore_set_region_after_change_peer destroy_peer_after_pending_move \
                 on_apply_handle_destroy after_shutdown_apply raft_store_after_destroy_peer \
                 raft_store_finish_destroy_peer pause_on_peer_destroy_res on_region_worker_destroy \
                 after_region_worker_destroy destroy_region_before_gc_flush \
                 destroy_region_after_gc_flush peer_check_stale_state"
            }
            Self::Snapshot => {
                "before_region_gen_snap region_gen_snap snapshot_enter_do_build \
                 before_no_ready_gen_snap_task post_recv_snap_complete1 post_recv_snap_complete2 \
                 raft_before_apply_snap raft_after_apply_snap raft_before_applying_snap_finished \
                 apply_on_handle_snapshot_sync apply_pending_snapshot on_region_worker_apply \
                 region_apply_snap region_apply_snap_before_write apply_snap_cleanup_range \
                 apply_snapshot_finished before_clean_overlap_ranges before_clean_stale_ranges \
                 after_delete_files_in_range"
            }
            Self::Transfer => {
                "propose_locks_before_transfer_leader invalidate_locks_before_transfer_leader \
                 finish_proposing_transfer_cmd_after_proposing_locks on_entry_cache_warmed_up \
                 delay_update_max_ts"
            }
            Self::Log => {
                "raft_before_save raft_between_save raft_after_save async_write_before_cb \
                 raft_before_follower_send raft_propose after_propose on_raft_ready begin_raft_poller \
                 pause_on_peer_collect_message on_raft_gc_log_tick worker_gc_raft_log \
                 worker_gc_raft_log_flush worker_gc_raft_log_finished worker_async_fetch_raft_log \
                 on_async_fetch_return on_entry_cache_evict_tick"
            }
            Self::Apply => {
                "on_handle_apply before_handle_normal on_apply_write_cmd on_handle_put \
                 before_nofity_apply_res on_apply_res before_leader_handle_committed_entries \
                 handle_new_pending_applies"
            }
            Self::Read => {
                "localreader_on_find_delegate localreader_before_redirect after_pass_lease_check \
                 perform_read_local perform_read_index before_propose_readindex \
                 propose_readindex_from_follower region_snapshot_seek"
            }
            Self::Request => {
                "scheduler_start_execute scheduler_async_snapshot_finish txn_before_process_write \
                 txn_before_process_read after_prewrite_one_key after_calculate_min_commit_ts \
                 raftkv_async_write raftkv_async_write_finish scheduler_async_write_finish"
            }
            Self::Scan => {
                "resolved_ts_before_scanner_get_snapshot resolved_ts_after_scanner_get_snapshot \
                 resolved_ts_after_handle_change_log cdc_before_initialize cdc_incremental_scan_start \
                 before_schedule_incremental_scan before_post_incremental_scan \
                 before_schedule_resolver_ready before_cdc_flush_apply"
            }
        };
        names.split_whitespace()
    }
}
